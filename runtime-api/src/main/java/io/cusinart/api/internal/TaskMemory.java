package io.cusinart.api.internal;

import io.cusinart.api.Shared;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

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

  /** Returns the number of threads on which this node runs tasks that do not block. */
  int threads();

  /**
   * Returns empty parts, to which the task can spill elements.
   *
   * @param blockBytes about the encoded size that each part buffers while it is written or read
   */
  <E> TemporaryParts<E> createParts(int count, int blockBytes);

  /**
   * Returns the elements of a part that the task depends on. The node keeps them decoded for later
   * tasks while it has room, so they must not be modified. Blocks.
   *
   * @param sizeOf estimates the heap that an element takes
   */
  <E> Iterable<E> keepDecoded(Shared<Iterable<E>> part, ToLongFunction<@Nullable Object> sizeOf);
}
