package io.cusinart.api.internal;

import java.util.function.BooleanSupplier;

/**
 * The service of a {@link io.cusinart.api.TaskContext} for tasks that keep many elements in the
 * heap. Its methods must be called by the thread of the task. Thread-safe.
 */
public interface TaskMemory {

  /**
   * Returns a deep copy, as another node would receive it.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the value cannot be encoded
   */
  Object copy(Object value);

  /**
   * Returns a test of whether the heap has room for the calling thread to keep more. The test may
   * block to collect garbage, and is not thread-safe.
   */
  BooleanSupplier watchHeap();
}
