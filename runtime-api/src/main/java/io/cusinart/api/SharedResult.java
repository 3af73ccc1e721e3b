package io.cusinart.api;

/**
 * The result of a task that stays on the workers. Created by {@link ExecutionEngine#submitShared}.
 * Thread-safe.
 *
 * <p>A task whose computation or input holds this handle depends on it: the task starts when the
 * result exists, preferably on a worker that has it, and {@link #get} then returns at once. If the
 * worker that has the result dies, the result is computed again, so its computation must be
 * deterministic. The handle cannot be part of a task's result, a shared value or replicated state.
 *
 * <p>A handle that a task has created is closed when its attempt ends.
 *
 * @param <T> type of the result
 */
public interface SharedResult<T> extends Shared<T> {

  /**
   * Returns the first run of the task, whose value is the encoded size of the result in bytes.
   * Cancelling it also cancels the tasks that depend on the result.
   *
   * @throws RuntimeFailure.Invalid if this is the copy of the handle that a task has received
   */
  TaskHandle<Long> task();

  /**
   * Returns one part of a result of type {@link Parts}. A task that holds only this part fetches
   * only this part. Its elements are decoded at each iteration, in the order in which they were
   * produced. Closing a part has no effect.
   *
   * @param <E> type of the elements
   * @param index 0 to the number of parts, exclusive
   */
  <E> Shared<Iterable<E>> part(int index);

  /**
   * Returns the result, which must not be modified. On the node that has submitted the task, blocks
   * until the result exists and has been fetched.
   *
   * @throws RuntimeFailure.ResultLost if the result was lost and cannot be computed again
   * @throws RuntimeFailure.Invalid if the handle was closed, or the result has parts
   * @throws RuntimeFailure if the task has failed, as from {@link TaskHandle#join}
   * @throws java.util.concurrent.CancellationException if the task was cancelled
   */
  @Override
  T get();

  /**
   * Deletes the result as soon as no unfinished task needs it, and cancels its task if none does.
   * Tasks that were already submitted are not affected. Idempotent. Has no effect on the copy of a
   * handle that a task has received.
   */
  @Override
  void close();
}
