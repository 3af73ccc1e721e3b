package io.cusinart.benchmarks.crawler;

import io.cusinart.api.TaskContext;
import io.cusinart.api.state.StateManager;
import io.cusinart.benchmarks.harness.CrawlerClient;
import io.cusinart.core.Cusinart;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** The crawler with the calls of {@code examples/Crawler.java}. Not thread-safe. */
public final class CusinartCrawler implements CrawlerClient {

  private final Cusinart cluster;

  private CusinartCrawler(Cusinart cluster) {
    this.cluster = cluster;
  }

  /** Takes the port of the benchmark. */
  public static void main(String[] args) throws IOException {
    try (var cluster = Cusinart.connect()) {
      new CusinartCrawler(cluster).serveTurns(Integer.parseInt(args[0]));
    }
  }

  @Override
  public List<List<String>> visitAll(Set<String> urls, int pages, String set) {
    return cluster.engine().mapAll((url, task) -> visitPage(url, pages, set, task), urls);
  }

  private static List<String> visitPage(String url, int pages, String set, TaskContext task) {
    var visited = task.state().<String>orSet(set).blocking();
    visited.add(url);
    return CrawlerClient.links(url, pages).filter(link -> !visited.contains(link)).toList();
  }

  @Override
  public int deleteSet(String set) {
    var visited = cluster.services().service(StateManager.class).orSet(set).blocking();
    int size = visited.size();
    visited.delete();
    return size;
  }
}
