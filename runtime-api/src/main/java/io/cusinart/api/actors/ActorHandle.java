package io.cusinart.api.actors;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import java.io.Serializable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A handle to a spawned actor: an object that lives on one worker, and takes one call at a time.
 * Created by {@link ExecutionEngine#spawn}. Thread-safe.
 *
 * <p>A computation, an input, a result or a call may hold this handle, and its receiver may use it.
 * Handles of the same actor are equal.
 *
 * <p><b>Calls.</b> A call is copied when it is made, and its result when it returns. While the
 * actor lives, it runs once, after the earlier calls of this handle, also if connections break. An
 * exception fails only that call, and the actor keeps its state. A call fails with one of these
 * exceptions:
 *
 * <ul>
 *   <li>{@link RuntimeFailure.ComputationFailed}: it threw an exception.
 *   <li>{@link RuntimeFailure.Invalid}: the actor has ended, or a value is not serializable.
 *   <li>{@link RuntimeFailure.Indeterminate}: it may or may not have run, because the worker was
 *       lost or the timeout has passed.
 *   <li>{@link RuntimeFailure.Unavailable}: it has not run, and may be made again.
 * </ul>
 *
 * <p>Only a {@linkplain #read read} can be cancelled. If a waiting thread is interrupted, it gets a
 * {@link java.util.concurrent.CancellationException}, and its call still runs.
 *
 * <p><b>End.</b> The actor ends when any of its handles is closed, when its program ends, or when
 * its worker leaves the cluster. Only {@link ActorOptions#withRestarts} replaces the object.
 *
 * <p>An actor that a task or another actor has spawned also lives until it is closed or the program
 * ends. A client that is closed first delivers its queued calls. At a planned stop of the worker,
 * an {@code AutoCloseable} object is closed while the stores still work, and before a successor
 * starts.
 *
 * <p>Calls that have queued up are sent together, and their results arrive together.
 *
 * @param <T> type of the object
 */
public interface ActorHandle<T> extends AutoCloseable {

  /**
   * The function that creates the object on its worker.
   *
   * <p>The object may keep the factory's context, whose {@code deadline} and {@code cancelled} then
   * answer for the running call. It may also keep the services that it gets from the context, and
   * their open streams.
   *
   * @param <T> type of the object
   */
  @FunctionalInterface
  interface Factory<T> extends Serializable {
    /**
     * Returns the object, which need be neither serializable nor thread-safe. It may keep the
     * context, whose deadline, cancellation and progress are later those of the running call.
     */
    T create(TaskContext task) throws Exception;
  }

  /**
   * A call with a result.
   *
   * @param <T> type of the object
   * @param <R> type of the result
   */
  @FunctionalInterface
  interface Call<T, R extends @Nullable Object> extends Serializable {
    /** Runs on the actor's worker, while no other call does, unless both are reads. */
    R apply(T actor) throws Exception;
  }

  /**
   * A call without a result.
   *
   * @param <T> type of the object
   */
  @FunctionalInterface
  interface Action<T> extends Serializable {
    /** Runs on the actor's worker, while no other call does. */
    void accept(T actor) throws Exception;
  }

  /** Makes a call and returns its result. Blocks. */
  <R extends @Nullable Object> R call(Call<? super T, R> call);

  /** Makes a call without a result, and waits until it has run. */
  void run(Action<? super T> action);

  /**
   * Makes a call and returns a stage for its result. Blocks only while this node's unanswered calls
   * exceed their limit. A callback of the stage must not wait for another call of this handle.
   */
  <R extends @Nullable Object> CompletionStage<R> ask(Call<? super T, R> call);

  /**
   * Like {@link #ask}, without a stage. If the call fails, the sender's next {@link #call}, {@link
   * #run} or {@link #close} of this handle takes effect, and then throws the first such failure.
   *
   * <p>The sender is a task, an actor or a program. A task completes only when its tells have run,
   * and fails with them, unless the actor is waiting for it. Closing an actor or the program's node
   * also waits for its tells, and throws a failure that has not been thrown yet.
   *
   * @throws RuntimeFailure.Unavailable in an actor or its tasks, if this node's unanswered calls
   *     exceed a quarter of the heap, and the called actor does not reply
   */
  void tell(Action<? super T> action);

  /** Like {@link #read(Call, Duration)}, with the timeout of the actor. */
  <R extends @Nullable Object> CompletableFuture<R> read(Call<? super T, R> call);

  /**
   * Makes a call that does not change the object, and returns a future for its result. Does not
   * block.
   *
   * <p>Reads run at the same time as other reads, but never during another kind of call. A read
   * sees the earlier calls of this handle, and may see later ones. It is repeated if a connection
   * breaks or the object is replaced.
   *
   * <p>Cancelling the future interrupts the read, and so does its timeout, after which the future
   * fails with a {@link java.util.concurrent.CancellationException}. Neither affects another call.
   *
   * @param timeout includes the time for which the read waits; at most 30 days
   */
  <R extends @Nullable Object> CompletableFuture<R> read(Call<? super T, R> call, Duration timeout);

  /**
   * Returns a number that starts at 0, and grows when this handle finds that the object has been
   * replaced. If it is the same before and after some calls, they have all reached one object.
   */
  int generation();

  /** Returns the worker on which this handle has last found the actor. */
  NodeId node();

  /** Returns a stage that completes with the reason, for people, when the actor has ended. */
  CompletionStage<String> ended();

  /**
   * Ends the actor after the earlier calls of this handle, and closes the object if it is {@link
   * AutoCloseable}. Blocks. Has no effect if the actor has ended.
   *
   * @throws RuntimeFailure.Indeterminate at the first call, if the object is {@code AutoCloseable}
   *     and was lost with its worker, so that it may not have been closed
   */
  @Override
  void close();
}
