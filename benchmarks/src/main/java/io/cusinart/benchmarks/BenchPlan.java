package io.cusinart.benchmarks;

import io.cusinart.benchmarks.measure.Column;
import io.cusinart.benchmarks.measure.MeasurementDurations;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The parameters of an engine benchmark. Immutable.
 *
 * @param moreJvmArgs JVM arguments of the child processes, after the common ones
 */
record BenchPlan(
    int nodes,
    int kills,
    int rounds,
    Set<Column> columns,
    MeasurementDurations durations,
    List<String> moreJvmArgs) {

  private static final int MIN_NODES_FOR_KILLS = 3;

  /**
   * JVM arguments of all child processes. The optimizing compiler stays enabled, because real nodes
   * run long enough to use it.
   */
  private static final List<String> JVM_ARGS =
      List.of(
          "-Xmx512m",
          "-XX:+UseSerialGC",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  BenchPlan {
    columns = Set.copyOf(columns);
    moreJvmArgs = List.copyOf(moreJvmArgs);
    checkRange("--nodes", nodes, 1, 16);
    checkRange("--kills", kills, 0, 1_000);
    checkRange("--rounds", rounds, 1, 100);
    if (kills > 0 && nodes < MIN_NODES_FOR_KILLS) {
      throw new IllegalArgumentException(
          "--kills needs --nodes %d, so that a majority is left, but there are %d; give --kills 0"
              .formatted(MIN_NODES_FOR_KILLS, nodes));
    }
  }

  static void checkRange(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s must be %d to %d but is %d".formatted(option, min, max, value));
    }
  }

  /** Returns the arguments of the child JVMs. */
  List<String> jvmArgs() {
    return Stream.concat(JVM_ARGS.stream(), moreJvmArgs.stream()).toList();
  }

  /** Describes the conditions of the run, for readers of the table. */
  List<String> lines() {
    return List.of(
        String.format(Locale.ROOT, "workers: %d; one client; all on this machine", nodes),
        "JVMs of workers and echo: " + String.join(" ", jvmArgs()),
        String.format(
            Locale.ROOT,
            "rounds: %d, each of %s a measurement after %s of warm-up; kills in each: %d",
            rounds,
            seconds(durations.length()),
            seconds(durations.warmup()),
            kills));
  }

  private static String seconds(Duration length) {
    return String.format(Locale.ROOT, "%.1f s", length.toNanos() / 1e9);
  }
}
