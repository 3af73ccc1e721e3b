package io.cusinart.api.internal;

import java.util.function.Consumer;

/**
 * The service of a {@link io.cusinart.api.TaskContext} for a computation whose inputs must not see
 * each other's changes. Unlike {@link TaskMemory}, a replay provides it without a cluster.
 */
@FunctionalInterface
public interface ComputationCopier {

  /**
   * Returns an instance that no input has used. Must be called by the thread of the task.
   *
   * @param value the running computation, which may get itself the first time, or its input
   * @param onFullCopy gets the instance, unless that shares most of its content with other copies
   */
  Object unusedCopyOf(Object value, Consumer<Object> onFullCopy);
}
