package io.cusinart.cli.up;

import java.util.List;

/**
 * The JVM arguments of nodes that share a processor with many others (decision 0034). They would
 * spend most of its time on profiling and optimizing the same code, so they use only the quick
 * compiler, C1. Each counts on one processor, so that it starts few threads, and its timers wake it
 * less often.
 */
final class CrowdedMachine {

  /** The most nodes on one processor that run with the usual arguments. */
  static final int MAX_NODES_PER_PROCESSOR = 4;

  /** With C1 alone the code cache would have 48 MiB, and cause full collections as it fills. */
  private static final List<String> ARGUMENTS =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=240m",
          "-XX:ActiveProcessorCount=1",
          "-Dpekko.scheduler.tick-duration=100ms",
          "-Dpekko.cluster.scheduler.tick-duration=100ms");

  private CrowdedMachine() {}

  /** Tests if so many nodes are too many for the usual arguments. */
  static boolean isCrowded(int nodes, int processors) {
    return nodes > MAX_NODES_PER_PROCESSOR * processors;
  }

  /**
   * Returns the JVM arguments of each node; none if the user has chosen the compilers or the
   * processors.
   *
   * @param options the other JVM options that are in effect
   */
  static List<String> arguments(int nodes, int processors, List<String> options) {
    boolean chosen =
        options.stream()
            .anyMatch(each -> each.contains("Tiered") || each.contains("ActiveProcessorCount"));
    return isCrowded(nodes, processors) && !chosen ? ARGUMENTS : List.of();
  }
}
