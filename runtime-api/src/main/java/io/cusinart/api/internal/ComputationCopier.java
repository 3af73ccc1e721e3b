package io.cusinart.api.internal;

import java.util.function.ToLongFunction;

/**
 * The service of a {@link io.cusinart.api.TaskContext} for a computation that needs an instance of
 * its own. Unlike {@link TaskMemory}, a replay provides it without a cluster. Thread-safe.
 */
@FunctionalInterface
public interface ComputationCopier {

  /** An instance that no other task uses until the lease is closed, which must happen once. */
  record Lease(Object instance, Runnable release) implements AutoCloseable {
    @Override
    public void close() {
      release.run();
    }
  }

  /**
   * Returns a new copy, and waits while the heap has no room for a further one. Tasks take turns
   * with a value that is too large to copy. Must be called by the thread of the task.
   *
   * @param shared a computation or its input, which all tasks use only through leases
   * @param sizeOf estimates the heap that a copy takes
   * @throws InterruptedException if the task is cancelled or passes its deadline while it waits
   */
  Lease lease(Object shared, ToLongFunction<Object> sizeOf) throws InterruptedException;
}
