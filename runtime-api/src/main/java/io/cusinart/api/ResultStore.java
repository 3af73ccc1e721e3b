package io.cusinart.api;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A store that keeps one result per key for a limited time, so that only one result of a task is
 * ever visible although the task may have run several times. {@link
 * Delivery#effectivelyOnce(String)} needs such a store. The module {@code sharding} has one, which
 * starts on first use; a plugin may provide another.
 *
 * <p>Implementations guarantee:
 *
 * <ul>
 *   <li><b>One winner per key.</b> {@link #putIfAbsent} is linearizable per key across all nodes,
 *       even while nodes and connections fail. Of all calls for a key within its time to live,
 *       exactly one stores its bytes, and every other successful call returns those. Two callers
 *       never see two results of one key.
 *   <li><b>Durability.</b> After a successful call, the result survives the loss of any minority of
 *       its replicas until its time to live has passed. A store that does not survive a restart of
 *       all replicas must say so.
 *   <li><b>A fixed lifetime.</b> The time to live counts from the call that stored the bytes. Later
 *       calls neither replace the bytes nor extend the lifetime. Afterwards the key is free again.
 *       Choose a time to live that is longer than the time in which the task can still be retried,
 *       including its timeout.
 *   <li><b>No guessing.</b> If the store cannot tell whether the bytes were stored, the stage
 *       completes with {@link RuntimeFailure.Indeterminate}, and the same call may be repeated. If
 *       nothing was stored, it completes with {@link RuntimeFailure.Unavailable}. Results are never
 *       read from a replica that may be behind.
 * </ul>
 *
 * <p>The store does not prevent side effects elsewhere: the body may still have run several times.
 *
 * <p>Implementations are thread-safe, and no method blocks.
 */
public interface ResultStore {

  /**
   * Stores a result unless the key already has one, and returns the stored result. Atomic and
   * linearizable per key.
   *
   * @param key as passed to {@link Delivery#effectivelyOnce(String)}
   * @param result the encoded result; neither side may modify it afterwards
   * @param timeToLive above zero; counts from the call that stored the result
   * @return a stage that completes with the result stored for the key, which equals {@code result}
   *     if this call won; exceptionally with {@link RuntimeFailure.Indeterminate}, with {@link
   *     RuntimeFailure.Unavailable}, or with {@link RuntimeFailure.Invalid} if the key or the size
   *     is not accepted
   */
  CompletionStage<byte[]> putIfAbsent(String key, byte[] result, Duration timeToLive);

  /**
   * Returns the stored result of a key. Linearizable with {@link #putIfAbsent}. The runtime asks
   * before it starts a task, so that a task with a stored result need not run again.
   *
   * @return a stage that completes with the result, or empty if there is none; exceptionally with
   *     {@link RuntimeFailure.Unavailable} if the store cannot tell
   */
  CompletionStage<Optional<byte[]>> find(String key);

  /**
   * Deletes the results whose keys begin with a prefix, which frees these keys before their time to
   * live has passed. Not atomic: a result that is stored meanwhile may remain.
   *
   * @param prefix empty for all results
   * @return a stage that completes with the number of deleted results; exceptionally with {@link
   *     RuntimeFailure.Unavailable} if nothing was deleted, or with {@link
   *     RuntimeFailure.Indeterminate} if some results may remain
   * @throws RuntimeFailure.Invalid if the store does not support deletion, as by default
   */
  default CompletionStage<Long> deleteByPrefix(String prefix) {
    throw new RuntimeFailure.Invalid(
        "the result store %s cannot delete results; use other keys"
            .formatted(getClass().getName()));
  }
}
