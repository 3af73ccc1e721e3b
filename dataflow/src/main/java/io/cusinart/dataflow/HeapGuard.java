package io.cusinart.dataflow;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.TaskMemory;
import java.util.function.BooleanSupplier;

/**
 * Fails a task whose table is about to fill the heap, before an {@link OutOfMemoryError} can end
 * its worker. Not thread-safe.
 */
final class HeapGuard {

  /** The heap is checked whenever the table has grown by this part. */
  private static final int GROWTH_DIVISOR = 256;

  private static final int MAX_UNCHECKED = 256;

  private final TaskContext task;
  private final BooleanSupplier hasRoom;
  private final String contents;
  private final String remedy;
  private long count;
  private long nextCheck;

  /**
   * Creates the guard of one table.
   *
   * @param contents what the table holds, as the subject of the message
   */
  HeapGuard(TaskContext task, String contents, String remedy) {
    this.task = task;
    this.hasRoom = task.service(TaskMemory.class).watchHeap();
    this.contents = contents;
    this.remedy = remedy;
  }

  /**
   * Notes that one more element was added to the table.
   *
   * @throws RuntimeFailure.Invalid if the heap is nearly full
   */
  void onAdded() {
    if (++count < nextCheck) {
      return;
    }
    nextCheck = count + Math.min(count / GROWTH_DIVISOR, MAX_UNCHECKED);
    if (!hasRoom.getAsBoolean()) {
      throw new RuntimeFailure.Invalid(
          "%s do not fit into the heap of node %s, whose %s MiB are nearly full after %s elements; %s, or raise the heap (`up --heap` or -Xmx)"
              .formatted(
                  contents, task.node(), Runtime.getRuntime().maxMemory() >> 20, count, remedy));
    }
  }
}
