package io.cusinart.core.submission.scheduling;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.Placement;

/** The result of placing one attempt. Immutable. */
public sealed interface Decision {

  /** Returns the data on which the decision was based. */
  PlacementTrace evidence();

  /**
   * The attempt goes to this node.
   *
   * @param node the node
   * @param predictedRunNanos predicted run time on that node, as summed by {@link
   *     Outstanding#nanosOn}
   * @param queuedRunNanos the run time that counts towards the limit of the node's queue: the
   *     predicted run time if runs of this size were measured, otherwise at most the time of an
   *     unknown run, so that a guess cannot fill the queue
   * @param predictedBaseNanos predicted run time on an average node
   * @param evidence the data on which the decision was based
   */
  record Chosen(
      NodeInfo node,
      long predictedRunNanos,
      long queuedRunNanos,
      long predictedBaseNanos,
      PlacementTrace evidence)
      implements Decision {

    /** Returns the explanation for callers. */
    public Placement placement() {
      return evidence.explain(node.id());
    }
  }

  /**
   * No node can run the attempt now.
   *
   * @param reason one line for operators
   * @param evidence the data on which the decision was based
   */
  record NoNode(String reason, PlacementTrace evidence) implements Decision {}
}
