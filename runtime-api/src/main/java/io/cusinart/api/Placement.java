package io.cusinart.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The choice of a node for one attempt of a task. Immutable.
 *
 * @param chosen the node that the attempt was sent to
 * @param strategy name of the balancing strategy that chose it
 * @param candidates all nodes known at that time: scored, ineligible, or not drawn into the sample
 */
public record Placement(NodeId chosen, String strategy, List<Candidate> candidates) {

  /** Copies the candidates. */
  public Placement {
    candidates = List.copyOf(candidates);
  }

  /**
   * A node as the scheduler saw it.
   *
   * @param score its predicted times, if it was scored
   * @param veto the reason why it could not be chosen; if both this and the score are empty, the
   *     node was not drawn into the sample
   */
  public record Candidate(NodeId node, Optional<Score> score, Optional<String> veto) {}

  /**
   * The predicted times until the result arrives.
   *
   * @param queueWait waiting time until a thread of the node is free; for a blocking task, a fixed
   *     time for each blocking task that the submitter has in flight on the node
   * @param transfer time to send the computation and its input; the time to return the result is
   *     not predicted
   * @param run run time of the body on that node
   */
  public record Score(Duration queueWait, Duration transfer, Duration run) {

    /** Returns the sum of the predicted times; lower is better. */
    public Duration total() {
      return queueWait.plus(transfer).plus(run);
    }
  }
}
