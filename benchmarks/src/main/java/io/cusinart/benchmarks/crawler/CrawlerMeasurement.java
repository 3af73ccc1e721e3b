package io.cusinart.benchmarks.crawler;

import io.cusinart.benchmarks.crawler.CrawlerCluster.Turn;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.benchmarks.measure.Table;
import io.cusinart.benchmarks.peers.PeersBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** Runs the crawler on Cusinart and Hazelcast in turns. Single use; not thread-safe. */
public final class CrawlerMeasurement {

  private static final List<String> SETTINGS =
      List.of(
          "* A crawl visits each page in a task, reads the size of the set, and deletes it. Both clusters have three workers, and stay up.",
          "* The CPU time is that of all processes of a system, with their JIT compilers, until one second after the crawl.",
          "* Cusinart: `up` and `submit --local` with default options, `mapAll`, and an `orSet` at the default level, which has three asynchronous replicas.",
          "* Hazelcast: a client, `submitToKeyOwner` with `Serializable` tasks, and a default `IMap`, which has one synchronous backup.");

  private final List<Turn> own = new ArrayList<>();
  private final List<Turn> rival = new ArrayList<>();

  /**
   * Measures, and returns the report as Markdown. Blocks.
   *
   * @param home the project's directory
   */
  public List<String> run(Path home, int pages, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    String classPath = PeersBuild.classPathOf(home, "hazelcast", progress);
    var launcher = new Launcher(home);
    launcher.createCaches(progress);
    try (var cusinart = new CrawlerCluster();
        var hazelcast = new CrawlerCluster()) {
      cusinart.startCusinart(launcher);
      hazelcast.startHazelcast(classPath);
      for (int round = 1; round <= rounds; round++) {
        own.add(cusinart.crawlSite(pages));
        rival.add(hazelcast.crawlSite(pages));
        progress.accept(
            "round %s: Cusinart %s s of CPU time, Hazelcast %s s"
                .formatted(round, own.getLast().cpuSeconds(), rival.getLast().cpuSeconds()));
      }
    }
    return reportLines();
  }

  private List<String> reportLines() {
    var grid =
        List.of(
            List.of("seconds", "Cusinart", "Hazelcast", "ratio"),
            row("CPU time of the first crawl", turns -> turns.getFirst().cpuSeconds()),
            row(
                "CPU time, median of the later half",
                turns -> laterMedian(turns, Turn::cpuSeconds)),
            row(
                "CPU time of all crawls",
                turns -> turns.stream().mapToDouble(Turn::cpuSeconds).sum()),
            row(
                "elapsed time, median of the later half",
                turns -> laterMedian(turns, Turn::seconds)));
    var lines = new ArrayList<>(Table.markdown(grid, 1));
    lines.add("");
    lines.addAll(SETTINGS);
    return lines;
  }

  private List<String> row(String title, ToDoubleFunction<List<Turn>> figure) {
    double ours = figure.applyAsDouble(own);
    double theirs = figure.applyAsDouble(rival);
    return List.of(title, format(ours), format(theirs), format(ours / theirs));
  }

  private static double laterMedian(List<Turn> turns, ToDoubleFunction<Turn> figure) {
    return Medians.of(turns.stream().skip(turns.size() / 2).map(figure::applyAsDouble).toList())
        .orElseThrow();
  }

  private static String format(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }
}
