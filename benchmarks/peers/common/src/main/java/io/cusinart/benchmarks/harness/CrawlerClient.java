package io.cusinart.benchmarks.harness;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The program of {@code examples/Crawler.java} on one system. Not thread-safe. */
public interface CrawlerClient {

  /** The line that a client prints when it waits for its first turn. */
  String READY = "ready to crawl";

  /**
   * Runs a task for each URL, which adds it to a shared set and returns those of its {@link #links}
   * that the set lacks. Blocks.
   */
  List<List<String>> visitAll(Set<String> urls, int pages, String set);

  /** Deletes a shared set, and returns the size that it had. Blocks. */
  int deleteSet(String set);

  /** Returns the links of a page. The pages form a tree, and each also links to a random page. */
  static Stream<String> links(String url, int pages) {
    long page = Long.parseLong(url.substring("/page/".length()));
    return LongStream.of(2 * page + 1, 2 * page + 2, new SplittableRandom(page).nextInt(pages))
        .filter(link -> link < pages)
        .mapToObj(link -> "/page/" + link);
  }

  /**
   * Connects to the benchmark, and answers each number of pages with the number that a crawl has
   * visited. Blocks until the connection ends.
   */
  default void serveTurns(int port) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      var in = new DataInputStream(socket.getInputStream());
      var out = new DataOutputStream(socket.getOutputStream());
      System.out.println(READY);
      for (int turn = 0; ; turn++) {
        out.writeInt(crawlSite(in.readInt(), "visited/" + turn));
      }
    }
  }

  private int crawlSite(int pages, String set) {
    Set<String> frontier = Set.of("/page/0");
    while (!frontier.isEmpty()) {
      var next = new HashSet<String>();
      visitAll(frontier, pages, set).forEach(next::addAll);
      next.removeAll(frontier);
      frontier = next;
    }
    return deleteSet(set);
  }
}
