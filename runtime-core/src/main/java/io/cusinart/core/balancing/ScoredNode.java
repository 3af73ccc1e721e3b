package io.cusinart.core.balancing;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.Placement;
import io.cusinart.core.health.LoadReport;
import java.time.Duration;
import java.util.Optional;

/**
 * An eligible node and the predicted times of one task on it. Immutable.
 *
 * @param node the node
 * @param load its latest load report, if any
 * @param home whether this is the submitter's own node
 * @param tasksOut number of the submitter's tasks in flight on the node
 * @param queueWaitNanos time until a thread is free; for a blocking task, a fixed time for each
 *     blocking task that the submitter has in flight on the node
 * @param transferNanos time to send computation and input
 * @param runNanos run time of the body
 */
public record ScoredNode(
    NodeInfo node,
    Optional<LoadReport> load,
    boolean home,
    int tasksOut,
    long queueWaitNanos,
    long transferNanos,
    long runNanos) {

  /** Returns the predicted time to completion; lower is better. */
  public long totalNanos() {
    return queueWaitNanos + transferNanos + runNanos;
  }

  /** Returns the predicted times in the form shown to callers. */
  public Placement.Score score() {
    return new Placement.Score(
        Duration.ofNanos(queueWaitNanos),
        Duration.ofNanos(transferNanos),
        Duration.ofNanos(runNanos));
  }
}
