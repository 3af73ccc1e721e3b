package io.cusinart.dataflow;

import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.TaskMemory;
import io.cusinart.api.internal.TemporaryParts;

/**
 * The memory and the temporary storage of the task that reads a partition of a shuffle.
 *
 * @param budget the estimated bytes of decoded elements that the task may keep
 */
record Workspace(TaskContext task, long budget) {

  /** The budget of a table that cannot spill, and of a plan that is not yet fitted to a cluster. */
  static final long UNLIMITED = Long.MAX_VALUE;

  private static final int MIN_BLOCK_BYTES = 8 * 1_024;
  private static final int MAX_BLOCK_BYTES = 64 * 1_024;

  /** The open blocks of all sub-parts take about a quarter of the budget. */
  private static final int BLOCK_DIVISOR = 4 * HashPartitioning.FAN_OUT;

  <E> TemporaryParts<E> createParts(int count) {
    return task.service(TaskMemory.class).createParts(count, blockBytes());
  }

  int blockBytes() {
    return Math.clamp(budget / BLOCK_DIVISOR, MIN_BLOCK_BYTES, MAX_BLOCK_BYTES);
  }

  /**
   * Returns the guard for elements that stay within the budget. It acts only if they are much
   * larger than their estimate, or if other data fills the heap.
   */
  HeapGuard guard(String contents) {
    return new HeapGuard(
        task, () -> contents, "call withShufflePartitions with a higher count before it");
  }
}
