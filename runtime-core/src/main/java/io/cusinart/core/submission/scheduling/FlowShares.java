package io.cusinart.core.submission.scheduling;

import io.cusinart.core.submission.scheduling.HeldTasks.Usage;
import java.util.List;

/**
 * Decides which flow of {@link HeldTasks} gets a free thread. Stateless.
 *
 * <p>Turns alone would leave nearly all threads to the flow with the longest tasks. So a flow
 * yields its turn to one that has fewer threads for its weight, and less than its share of the
 * pools. Threads that pools have added for parked tasks are part of no share, because tasks that
 * wait for each other may need all of them.
 */
final class FlowShares {

  /**
   * A flow with a task to send.
   *
   * @param used the threads that its tasks take
   * @param poolThreads the configured threads of the pools in which they run
   * @param stalled whether its tasks may be waiting for the held ones, so that it keeps its turns
   */
  record Claim(double weight, double used, int poolThreads, boolean stalled) {

    static Claim of(double weight, Usage usage, boolean stalled) {
      return new Claim(weight, usage.threads(), usage.poolThreads(), stalled);
    }
  }

  private FlowShares() {}

  /** Returns the index of the first flow, in the order of turns, that yields to no other. */
  static int choose(List<Claim> flows) {
    double totalWeight = flows.stream().mapToDouble(Claim::weight).sum();
    for (int i = 0; i < flows.size() - 1; i++) {
      Claim flow = flows.get(i);
      if (flow.stalled() || flows.stream().noneMatch(other -> yields(flow, other, totalWeight))) {
        return i;
      }
    }
    return flows.size() - 1;
  }

  private static boolean yields(Claim flow, Claim other, double totalWeight) {
    double share = Math.floor(flow.poolThreads() * other.weight() / totalWeight);
    // A lower priority must still be behind with the free thread, which may be one of only two.
    double compared = other.used() + (other.weight() < flow.weight() ? 1 : 0);
    return other.used() < share && compared / other.weight() < flow.used() / flow.weight();
  }
}
