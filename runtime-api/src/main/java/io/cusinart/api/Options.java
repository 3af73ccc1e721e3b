package io.cusinart.api;

import java.time.Duration;

/**
 * The options of a task. Immutable; every {@code with…} method returns a modified copy.
 *
 * {@snippet id="JavadocExamplesTest-options" :
 * Options once =
 *     Options.DEFAULT.withDelivery(Delivery.atMostOnce()).withTimeout(Duration.ofMinutes(1));
 * int length = engine.submit((text, task) -> text.length(), "hello", once).join();
 * }
 *
 * @param target the nodes that may run the task
 * @param delivery how often the task may run if nodes fail
 * @param timeout maximum time from submission to outcome, at most 30 days; 5 minutes by default.
 *     For an input of a map, it starts when the input is first sent to a worker
 * @param priority precedence among the tasks that wait for a thread
 * @param hedged whether a second copy may be started on another node if the first is slow. The
 *     first result wins and the other copy is cancelled. A task is hedged once, and again only in
 *     place of a copy that has failed, was lost or did not start. A hedge counts as one of the
 *     attempts of the delivery, and an engine hedges only a small fraction of its tasks
 * @param retryFailures whether a task whose body threw an exception is retried within its attempts,
 *     on another node if there is one, with backoff. If all attempts fail, the last failure is the
 *     outcome. Errors that no retry can fix are not retried. Like hedging, this needs {@link
 *     Delivery.AtLeastOnce} with two or more attempts; {@code submit} rejects it otherwise
 */
public record Options(
    Target target,
    Delivery delivery,
    Duration timeout,
    Priority priority,
    boolean hedged,
    boolean retryFailures) {

  // Declared before DEFAULT, because the constructor reads it.
  private static final Duration MAX_TIMEOUT = Duration.ofDays(30);

  /** Any worker, at least once with three attempts, a timeout of five minutes, normal priority. */
  public static final Options DEFAULT =
      new Options(
          Target.anywhere(),
          Delivery.DEFAULT,
          Duration.ofMinutes(5),
          Priority.NORMAL,
          false,
          false);

  /** Checks that the timeout is positive and at most 30 days. */
  public Options {
    if (!timeout.isPositive() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "timeout must be above zero and at most " + MAX_TIMEOUT + " but is " + timeout);
    }
  }

  /** Returns a copy with another target. */
  public Options withTarget(Target newTarget) {
    return new Options(newTarget, delivery, timeout, priority, hedged, retryFailures);
  }

  /** Returns a copy with another delivery. */
  public Options withDelivery(Delivery newDelivery) {
    return new Options(target, newDelivery, timeout, priority, hedged, retryFailures);
  }

  /** Returns a copy with another timeout. */
  public Options withTimeout(Duration newTimeout) {
    return new Options(target, delivery, newTimeout, priority, hedged, retryFailures);
  }

  /** Returns a copy with another priority. */
  public Options withPriority(Priority newPriority) {
    return new Options(target, delivery, timeout, newPriority, hedged, retryFailures);
  }

  /**
   * Returns a copy with hedging: a second copy of the task may be started when the first has run
   * three times as long as predicted, and at least 20 ms. Only tasks with a declared or measured
   * cost are hedged.
   */
  public Options withHedging() {
    return new Options(target, delivery, timeout, priority, true, retryFailures);
  }

  /**
   * Returns a copy that also retries the task when its body throws an exception. The failed attempt
   * may have had side effects. A {@link RuntimeFailure.Unavailable} is retried without this option.
   */
  public Options withRetryOfFailures() {
    return new Options(target, delivery, timeout, priority, hedged, true);
  }
}
