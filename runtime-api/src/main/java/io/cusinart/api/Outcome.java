package io.cusinart.api;

import io.cusinart.api.internal.TimeoutPlaces;
import java.time.Duration;
import java.util.concurrent.CancellationException;

/**
 * The outcome of a task: exactly one of five cases, which tell whether the task has run, as far as
 * that can be known. Immutable.
 *
 * @param <O> type of the computation's result
 */
public sealed interface Outcome<O> {

  /** Returns the record of how the task was run. */
  Receipt receipt();

  /** The task has run and returned a value. */
  record Completed<O>(O value, Receipt receipt) implements Outcome<O> {}

  /**
   * The task has failed: its body threw an exception, it can never run, or several nodes died while
   * running it. Submitting it again will not help. With {@link Options#retryFailures()}, this is
   * the failure of its last attempt.
   */
  record Failed<O>(RuntimeFailure cause, Receipt receipt) implements Outcome<O> {}

  /**
   * The task has definitely not started, so it is safe to submit it again. If several nodes
   * rejected it, the details come from the one that may accept it soonest.
   *
   * @param detail one line for a person
   * @param retryAfter a hint when the task may be accepted
   */
  record Rejected<O>(Reason reason, String detail, Duration retryAfter, Receipt receipt)
      implements Outcome<O> {}

  /**
   * The task was cancelled, and its node has confirmed that.
   *
   * @param started whether the body had started, so that it may have had side effects
   */
  record Cancelled<O>(boolean started, Cause by, Receipt receipt) implements Outcome<O> {}

  /**
   * The task may have run once, several times or not at all. Check its effects before submitting it
   * again, unless they are idempotent.
   *
   * <p>The task may also still be running, or even start after this outcome, if the network has
   * delayed it or its worker is paused or cut off. So a missing effect does not prove that there
   * will be none. The task can reach its worker until that worker gives up the silent connection,
   * after about {@code cusinart.cluster.remove-after} (20 s; 10 minutes for a client with a debug
   * agent). It can then start within its timeout, unless its cancellation arrives first. A pause of
   * the worker, or a connection that is slow but not silent, extends this time. To be safe, make
   * the effect conditional on a key that both submissions share.
   *
   * @param detail one line for a person: the last known state
   */
  record Unknown<O>(String detail, Receipt receipt) implements Outcome<O> {}

  /** The reason why a task was rejected. */
  enum Reason {
    /** Every eligible node, or this engine, has as much work as its limits allow. */
    QUEUE_FULL,
    /**
     * No node that matches the target is up and healthy. If a matching node was only suspected, the
     * task has waited ten seconds for it to recover.
     *
     * <p>The task also waits that long for a worker that is joining, and it waits while a thin
     * client's connection is interrupted.
     */
    NO_ELIGIBLE_NODE,
    /**
     * The deadline is too close: all recent runs with inputs of this size, even the fastest, took
     * longer than the time that was left.
     */
    DEADLINE_UNREACHABLE,
    /** The engine or the node is shutting down. */
    SHUTTING_DOWN
  }

  /** The origin of a cancellation. */
  enum Cause {
    /** The caller, by {@link TaskHandle#cancel()}. */
    CALLER,
    /** The deadline set by {@link Options#timeout()}. */
    DEADLINE,
    /** The engine that had submitted the task, when it was closed. */
    SUBMITTER_CLOSED
  }

  /**
   * Returns the value of a {@link Completed} task and throws an exception for every other outcome,
   * according to the table in {@link ExecutionEngine}. The stack trace begins with the line that
   * called this method.
   *
   * @throws RuntimeFailure if the task failed, was rejected, or its outcome is unknown
   * @throws CancellationException if the task was cancelled
   */
  default O orThrow() {
    return switch (this) {
      case Completed<O>(O value, _) -> value;
      case Failed<O>(RuntimeFailure cause, _) -> throw cause.thrownHere();
      case Rejected<O>(Reason reason, String detail, Duration retryAfter, Receipt receipt) ->
          throw CallerFrames.thrownHere(
              new RuntimeFailure.Unavailable(
                  "task %s was rejected, %s: %s".formatted(receipt.task(), reason, detail),
                  retryAfter));
      case Cancelled<O>(_, Cause by, Receipt receipt) ->
          throw CallerFrames.thrownHere(
              new CancellationException(
                  "task %s was cancelled by %s%s"
                      .formatted(
                          receipt.task(),
                          by,
                          by == Cause.DEADLINE
                              ? "; allow more time with Options.withTimeout"
                                  + describeNode(receipt)
                                  + TimeoutPlaces.describe(receipt)
                              : "")));
      case Unknown<O>(String detail, Receipt receipt) ->
          throw CallerFrames.thrownHere(
              new RuntimeFailure.Indeterminate(
                  "task %s may or may not have run: %s%s"
                      .formatted(receipt.task(), detail, TimeoutPlaces.describe(receipt))));
    };
  }

  private static String describeNode(Receipt receipt) {
    if (TimeoutPlaces.waitedForTells(receipt)) {
      return "";
    }
    return receipt.attempts().reversed().stream()
        .filter(attempt -> attempt.end() == Receipt.End.CANCELLED)
        .map(attempt -> ", or check node " + attempt.node() + ", which had the task")
        .findFirst()
        .orElse("");
  }
}
