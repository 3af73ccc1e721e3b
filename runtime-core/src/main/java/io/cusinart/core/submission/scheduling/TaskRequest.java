package io.cusinart.core.submission.scheduling;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import java.util.Optional;
import java.util.Set;

/**
 * An attempt to be placed on a node. Immutable.
 *
 * @param computation class name of the computation, for which its cost is learned
 * @param inputBytes size with which the work grows: as declared, or that of the encoded input
 * @param encodedBytes bytes to be sent to the node, plus those of the expected results
 * @param cost the declared cost
 * @param target the nodes that may run it
 * @param owner the node selected by {@link Target.OwnerOf}, as looked up by the scheduler; empty
 *     for other targets and while the owner is unknown
 * @param excluded the nodes that must not run it
 * @param elements number of elements of that size and cost that run one after the other; 1 for a
 *     single task
 */
public record TaskRequest(
    String computation,
    long inputBytes,
    int encodedBytes,
    ComputationCost cost,
    Target target,
    Optional<NodeId> owner,
    Exclusions excluded,
    int elements) {

  /**
   * Creates a request for a single task.
   *
   * @param tried incarnations that were already tried
   */
  public TaskRequest(
      String computation,
      long inputBytes,
      int encodedBytes,
      ComputationCost cost,
      Target target,
      Set<Long> tried) {
    this(
        computation,
        inputBytes,
        encodedBytes,
        cost,
        target,
        Optional.empty(),
        new Exclusions(tried, Set.of()),
        1);
  }

  /** Rejects negative sizes and requests without elements. */
  public TaskRequest {
    if (inputBytes < 0 || encodedBytes < 0) {
      throw new IllegalArgumentException(
          "sizes must not be negative but inputBytes is %d and encodedBytes is %d"
              .formatted(inputBytes, encodedBytes));
    }
    if (elements < 1) {
      throw new IllegalArgumentException("elements must be at least 1 but is " + elements);
    }
  }

  /** Returns a copy with the owner of the key that the target names. */
  TaskRequest ownedBy(Optional<NodeId> newOwner) {
    return new TaskRequest(
        computation, inputBytes, encodedBytes, cost, target, newOwner, excluded, elements);
  }
}
