package io.cusinart.api;

/**
 * A read-only value that is sent to each worker once, however many tasks use it. Created by {@link
 * ExecutionEngine#share}. Thread-safe.
 *
 * <p>A computation or an input may hold this handle, which takes about a hundred bytes when it is
 * sent. All tasks on a worker see the same copy of the value, so they must not modify it.
 *
 * @param <T> type of the value
 */
public interface Shared<T> extends AutoCloseable {
  /**
   * Returns the value as it was when it was shared. Blocks while this node fetches it from its
   * owner.
   *
   * @throws RuntimeFailure.Invalid if the value was closed or cannot be decoded on this node
   * @throws RuntimeFailure.Unavailable if the owner has left the cluster or cannot be reached
   */
  T get();

  /**
   * Releases the value on its owner and on all workers. Idempotent. A program can also close a
   * handle that one of its tasks has returned. Has no effect on the copy of a handle that a task
   * has received.
   */
  @Override
  void close();
}
