package io.cusinart.api.internal;

import java.util.Optional;

/**
 * The service of a {@link io.cusinart.api.TaskContext} for a computation that needs an instance of
 * its own. Unlike {@link TaskMemory}, a replay provides it without a cluster. Thread-safe.
 */
@FunctionalInterface
public interface ComputationCopier {

  /**
   * Returns a deep copy of a computation or its input, which may hold shared results. Must be
   * called by the thread of the task. Blocks.
   *
   * @param bytes the estimated heap that the copy takes
   * @return empty if the heap has no room for a copy on each thread, or if it cannot be encoded
   */
  Optional<Object> tryCopy(Object value, long bytes);
}
