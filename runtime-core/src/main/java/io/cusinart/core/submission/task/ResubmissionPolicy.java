package io.cusinart.core.submission.task;

import io.cusinart.api.Delivery;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;

/**
 * Decides whether an input of a job is submitted again because its submitter, and not the task or a
 * worker, is the reason why it has no result. Stateless.
 *
 * <p>A submitter that wakes from a pause sees expired deadlines and seemingly dead workers before
 * it learns that the cluster has removed it, so these outcomes are not believed either.
 */
public final class ResubmissionPolicy {
  /** Allows for many breakpoints, and still ends a task that itself stalls the submitter's JVM. */
  private static final int MAX_RESUBMISSIONS = 32;

  private ResubmissionPolicy() {}

  /**
   * Returns whether the input is submitted again.
   *
   * @param resubmissions number of times that it was submitted again already
   * @param removed whether the submitter has been removed from the cluster
   * @param paused whether the submitter has just woken from a pause during which it had the input
   */
  public static boolean allows(
      Outcome<?> outcome, Delivery delivery, int resubmissions, boolean removed, boolean paused) {
    int attempts = delivery instanceof Delivery.AtLeastOnce(int most) ? most : 1;
    boolean repeatable =
        attempts > 1 && resubmissions < (paused ? MAX_RESUBMISSIONS : attempts - 1);
    return switch (outcome) {
      case Outcome.Completed<?> _ -> false;
      case Outcome.Rejected<?> _ -> removed || paused;
      case Outcome.Unknown<?> _ -> (removed || paused) && repeatable;
      case Outcome.Cancelled<?> cancelled ->
          paused
              && cancelled.by() == Outcome.Cause.DEADLINE
              && (repeatable || !cancelled.started());
      case Outcome.Failed<?> failed ->
          paused && repeatable && failed.cause() instanceof RuntimeFailure.NodesDied;
    };
  }
}
