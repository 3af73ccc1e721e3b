package io.cusinart.benchmarks.raft;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.RaftPeerMain;
import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.benchmarks.measure.Table;
import io.cusinart.process.JavaCommand;
import io.cusinart.sharding.HashSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The measurements of {@code bench raft}, each on new JVMs. Its methods block, and return lines of
 * Markdown. Immutable.
 *
 * @param directory a directory on the disk that is measured
 * @param progress receives a line at each step
 */
public record RaftMeasurement(
    Duration length, Path directory, List<String> jvmArgs, Consumer<String> progress) {

  private static final List<String> ROWS =
      List.of(
          "commands/s at 1,024 in flight, an entry each",
          "commands/s at 1,024 in flight, batched",
          "p50 at one in flight, microseconds");
  private static final int LED_SHARDS = HashSpace.DEFAULT_SHARDS / RaftJvms.MEMBERS;
  private static final Duration SETTLING = Duration.ofSeconds(1);
  private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(2);

  private JavaCommand commandOf(Class<?> main) {
    return JavaCommand.of(main)
        .plusJvmArgs("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC")
        .plusJvmArgs(jvmArgs);
  }

  /** Measures one group of each system in turns. */
  public List<String> compare(int rounds, String ratisClassPath, String ratisRpc)
      throws IOException, InterruptedException {
    JavaCommand cusinart = commandOf(RaftPeerMain.class).withName("Cusinart");
    JavaCommand ratis =
        cusinart
            .withName("Ratis")
            .withClassPath(ratisClassPath)
            .plusJvmArgs("-Dratis.rpc=" + ratisRpc);
    var ours = new ArrayList<List<Double>>();
    var theirs = new ArrayList<List<Double>>();
    for (int turn = 1; turn <= 2 * rounds; turn++) {
      boolean own = turn % 4 < 2; // Every second round is the other way round.
      (own ? ours : theirs).add(measureGroup(own ? cusinart : ratis));
    }
    var grid = new ArrayList<List<String>>();
    grid.add(List.of("one group", "Cusinart", "Ratis over " + ratisRpc, "ratio"));
    for (int row = 0; row < ROWS.size(); row++) {
      grid.add(formatRow(row, ours, theirs));
    }
    return Table.markdown(grid, 1);
  }

  private static List<String> formatRow(
      int row, List<List<Double>> ours, List<List<Double>> theirs) {
    List<Double> own = ours.stream().map(each -> each.get(row)).toList();
    List<Double> other = theirs.stream().map(each -> each.get(row)).toList();
    double ratio = Medians.of(own).orElseThrow() / Medians.of(other).orElseThrow();
    return List.of(
        ROWS.get(row), spread(own), spread(other), String.format(Locale.ROOT, "%.2f", ratio));
  }

  private static String spread(List<Double> values) {
    return String.format(
        Locale.ROOT,
        "%,.0f (%,.0f to %,.0f)",
        Medians.of(values).orElseThrow(),
        Collections.min(values),
        Collections.max(values));
  }

  private List<Double> measureGroup(JavaCommand system) throws IOException, InterruptedException {
    List<Double> single = measureGroup(system, false);
    return List.of(single.getFirst(), measureGroup(system, true).getFirst(), single.getLast());
  }

  private List<Double> measureGroup(JavaCommand system, boolean batching)
      throws IOException, InterruptedException {
    try (var jvms = new RaftJvms(system, directory, batching, length.toNanos())) {
      List<Double> figures = jvms.next().values();
      progress.accept(
          String.format(
              Locale.ROOT,
              "%s, batching %s: %,.0f commands/s, p50 %,.0f microseconds",
              system.name(),
              batching,
              figures.getFirst(),
              figures.getLast()));
      return figures;
    }
  }

  /** Measures what twelve groups cost a node at rest. */
  public List<String> measureRest(Duration idle) throws IOException, InterruptedException {
    try (var jvms = new RaftJvms(commandOf(ShardLoadMain.class), directory, idle.toNanos())) {
      List<List<Double>> nodes =
          List.of(jvms.next().values(), jvms.next().values(), jvms.next().values());
      return List.of(
          "* 12 idle groups, ms of CPU time a second and node: "
              + spread(nodes.stream().map(List::getFirst).toList()),
          "* threads that they add to a node under load: "
              + spread(nodes.stream().map(List::getLast).toList()));
    }
  }

  /** Kills the nodes in turn under load, each while it leads its share of twelve groups. */
  public List<String> measureKills(int kills) throws IOException, InterruptedException {
    var gaps = new ArrayList<Double>();
    try (var jvms = new RaftJvms(commandOf(ShardLoadMain.class), directory, 0)) {
      for (int kill = 0; kill < kills; kill++) {
        int victim = kill % RaftJvms.MEMBERS + 1;
        var _ = awaitReplies(jvms, RaftJvms.MEMBERS, LED_SHARDS);
        var _ = awaitReplies(jvms, RaftJvms.MEMBERS, LED_SHARDS); // Past the gaps of the start.
        jvms.kill(victim);
        gaps.add(awaitReplies(jvms, RaftJvms.MEMBERS - 1, 0));
        progress.accept(String.format(Locale.ROOT, "kill %d: %.0f ms", kill + 1, gaps.getLast()));
        jvms.start(victim);
      }
    }
    return List.of(
        "* longest gap of any group after each of " + kills + " kills, ms: " + spread(gaps));
  }

  /**
   * Waits until nodes that lead enough shards have new replies of all. Returns the longest gap in
   * ms.
   */
  private static double awaitReplies(RaftJvms jvms, int nodes, int led)
      throws InterruptedException {
    long since = System.nanoTime() + SETTLING.toNanos();
    var served = new HashSet<Integer>();
    double longestNanos = 0;
    while (served.size() < nodes) {
      if (System.nanoTime() - since > PROGRESS_TIMEOUT.toNanos()) {
        throw new MeasurementFailure(
            "only the members %s serve after %d s".formatted(served, PROGRESS_TIMEOUT.toSeconds()));
      }
      RaftJvms.Numbers line = jvms.next();
      longestNanos = Math.max(longestNanos, line.values().get(1));
      if (line.values().get(0) > since && line.values().get(2) >= led) {
        served.add(line.member());
      }
    }
    return longestNanos / 1e6;
  }
}
