package io.cusinart.api;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * A handle to a submitted task. Thread-safe.
 *
 * {@snippet id="JavadocExamplesTest-handle" :
 * TaskHandle<Integer> handle = engine.submit((text, task) -> text.length(), "hello");
 * int length = handle.join(); // waits, and throws unless the task has completed
 * CompletionStage<Outcome<Integer>> outcome = handle.outcome(); // never fails
 * }
 *
 * @param <O> type of the computation's result
 */
public interface TaskHandle<O> {

  /** Returns the id of the task. */
  TaskId id();

  /**
   * Returns a stage that completes with the value, or exceptionally according to the table in
   * {@link ExecutionEngine}.
   */
  CompletionStage<O> result();

  /**
   * Returns a stage that completes with the outcome. It never completes exceptionally, and it
   * completes at most 2 seconds after the timeout.
   */
  CompletionStage<Outcome<O>> outcome();

  /**
   * Waits for the value and returns it. Blocks, which is cheap on a virtual thread. The stack trace
   * of an exception begins with the line that called this method.
   *
   * @throws RuntimeFailure if the task failed, was rejected, or its outcome is unknown
   * @throws java.util.concurrent.CancellationException if the task was cancelled, or if this method
   *     was called in the body of a task that is cancelled
   */
  O join();

  /**
   * Requests the cancellation of the task: its node removes it from the queue or interrupts its
   * thread. The outcome tells whether that succeeded; if the result arrives first, the task
   * completes normally.
   *
   * @return false if the task already had an outcome
   */
  boolean cancel();

  /**
   * Returns a publisher of the progress reports of the body, in order, beginning with the latest
   * report before the subscription. It completes with the task. If a subscriber is slow, the newest
   * reports are dropped; the task is not slowed down.
   */
  Flow.Publisher<Progress> progress();

  /**
   * Explains the placement of the task: the candidates of every attempt with their scores, and the
   * reasons why nodes were ineligible.
   */
  Explanation explain();
}
