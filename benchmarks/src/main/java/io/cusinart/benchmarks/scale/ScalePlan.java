package io.cusinart.benchmarks.scale;

import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The measurements of {@code bench scale}. Immutable.
 *
 * @param home the project's directory
 * @param sizes the numbers of nodes at which the cluster is measured, ascending
 * @param sample how long the idle cluster is measured
 * @param deadline the limit of the time to reach the next size, and of a single join or leave
 */
public record ScalePlan(
    Path home,
    List<BenchmarkedSystem> systems,
    List<Integer> sizes,
    Duration sample,
    Duration deadline) {

  /** The systems that can be measured. */
  public static final List<BenchmarkedSystem> SYSTEMS =
      List.of(BenchmarkedSystem.CUSINART, BenchmarkedSystem.HAZELCAST, BenchmarkedSystem.PEKKO);

  /** The number of nodes that start together. */
  static final int GROUP = 3;

  /** The most extensions of a measurement by the settling time while the cluster is still busy. */
  static final int MAX_EXTENSIONS = 4;

  private static final int MAX_SIZE = 200;
  private static final int MAX_SECONDS = 3600;

  /**
   * Checks the plan.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names the option
   */
  public ScalePlan {
    systems = List.copyOf(systems);
    sizes = List.copyOf(sizes);
    if (sizes.isEmpty()
        || !sizes.equals(sizes.stream().distinct().sorted().toList())
        || sizes.getFirst() < 2
        || sizes.getLast() > MAX_SIZE) {
      throw new IllegalArgumentException(
          "--sizes must be ascending numbers from 2 to " + MAX_SIZE + " but is " + sizes);
    }
    checkSeconds("--seconds", sample);
    checkSeconds("--deadline", deadline);
  }

  private static void checkSeconds(String option, Duration time) {
    if (time.toSeconds() < 1 || time.toSeconds() > MAX_SECONDS) {
      throw new IllegalArgumentException(
          option + " must be 1 to " + MAX_SECONDS + " but is " + time.toSeconds());
    }
  }

  /** Returns how long a cluster is left alone after a change of its members. */
  Duration settling() {
    return sample.dividedBy(2);
  }

  /** Returns the name of a system in the report. */
  static String titleOf(BenchmarkedSystem system) {
    // Unlike the "raw Pekko" of the other benchmarks, it has Pekko's default settings.
    return system == BenchmarkedSystem.PEKKO ? "plain Pekko" : system.title();
  }
}
