package io.cusinart.core.internal.results;

import static java.util.Objects.requireNonNull;

/**
 * An attempt that holds or wants the claim of a key. Immutable; stored in the result store.
 *
 * @param node the incarnation of its worker
 * @param task the id of its task, as text
 * @param attempt the number of the attempt; negative if the key was claimed before its task began
 * @param depth the number of tasks in which its task is nested
 */
public record Claimant(long node, String task, int attempt, int depth) {

  /** Checks that there is a task. */
  public Claimant {
    requireNonNull(task, "task");
  }

  /**
   * Returns the claimant for a later task of the same batch. That task may be recalled and start
   * again with any attempt number, also on this node. So each attempt supersedes this claimant, and
   * the time makes it differ from those of other batches, whose claims it must not release.
   */
  Claimant aheadOf(String laterTask, long nowNanos) {
    return new Claimant(node, laterTask, (int) nowNanos | Integer.MIN_VALUE, depth);
  }

  Claimant withAttempt(int number) {
    return new Claimant(node, task, number, depth);
  }

  /**
   * Tests if this attempt replaces the holder at once. A submitter starts a further attempt only if
   * it has given up on the earlier one, or for a hedge that its program has asked for.
   */
  boolean supersedes(Claimant holder) {
    return task.equals(holder.task) && attempt > holder.attempt;
  }

  /**
   * Tests if the holder may need this attempt to end. Workers limit the waiting tasks of each
   * depth, so a deeper waiter may keep the holder's nested tasks from starting, or be one of them.
   */
  boolean mayBlock(Claimant holder) {
    return depth > holder.depth;
  }
}
