package io.cusinart.cli.demo;

import io.cusinart.samples.primes.Range;
import io.cusinart.samples.primes.Ranges;
import io.cusinart.samples.primes.Sieve;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The parameters of a demo. Immutable.
 *
 * @param nodes number of nodes
 * @param below the demo counts the primes below this number
 * @param victim the node that is killed when half of the tasks are done, if any
 */
record DemoPlan(int nodes, long below, Optional<String> victim) {

  private static final int MAX_NODES = 16;
  private static final int PARTS = 400;
  private static final long MIN_BELOW = 1_000;
  private static final long MAX_BELOW = 1_000_000_000;
  private static final int FEWEST_NODES_TO_KILL_ONE = 3;

  DemoPlan {
    if (nodes < 1 || nodes > MAX_NODES) {
      throw new IllegalArgumentException(
          "--nodes must be 1 to %d but is %d".formatted(MAX_NODES, nodes));
    }
    if (below < MIN_BELOW || below > MAX_BELOW) {
      throw new IllegalArgumentException(
          "--below must be %d to %d but is %d".formatted(MIN_BELOW, MAX_BELOW, below));
    }
  }

  /**
   * Creates a plan. With fewer than three nodes none is killed, because the survivor of two is no
   * majority.
   */
  static DemoPlan of(int nodes, long below, boolean kill) {
    boolean possible = kill && nodes >= FEWEST_NODES_TO_KILL_ONE;
    return new DemoPlan(nodes, below, possible ? Optional.of("node-2") : Optional.empty());
  }

  List<String> names() {
    return IntStream.rangeClosed(1, nodes).mapToObj(number -> "node-" + number).toList();
  }

  /**
   * Divides the machine's processors among the nodes that are not killed. More threads would only
   * make each task take longer, including those that are repeated after the kill.
   */
  int threadsPerNode(int processors) {
    return Math.ceilDiv(processors, victim.isPresent() ? nodes - 1 : nodes);
  }

  List<Range> ranges() {
    return Ranges.split(below, PARTS);
  }

  /** Counts the primes with a sieve, to check the result of the tasks, which use trial division. */
  long expected() {
    return Sieve.countBelow(below);
  }
}
