package io.cusinart.cli.up;

import io.cusinart.core.support.retries.Backoff;
import java.time.Duration;

/**
 * Decides when a node that ended is restarted, with exponential backoff. Immutable. Has no clock or
 * counter of its own; the caller passes in both.
 *
 * <p>Failures form a series as long as the node is never up for {@code steadyAfter}; a failure
 * after such a time starts a new series. The first failure of a series leads to a delay of {@code
 * firstDelay}, the k-th to {@code step} times 2 to the power of k - 1, limited to {@code maxDelay}.
 *
 * <p>A restart by the reconciler counts as a failure, but a planned one does not.
 *
 * @param firstDelay zero or more, and at most {@code step}, so that delays never decrease within a
 *     series
 * @param step positive, and at most {@code maxDelay}
 * @param maxDelay positive
 * @param steadyAfter positive
 * @param maxFailures number of failures in a series after which the node counts as failed; at least
 *     1
 */
public record RestartPolicy(
    Duration firstDelay, Duration step, Duration maxDelay, Duration steadyAfter, int maxFailures) {

  /** The decision after a failure. Immutable. */
  public sealed interface Decision {

    /**
     * Returns the number of failures in the series, including this one; to be passed in at the next
     * failure.
     */
    int failures();
  }

  /** The node is restarted after this delay. */
  public record Restart(Duration delay, int failures) implements Decision {}

  /** The cluster stops counting on the node, which is still restarted after {@code maxDelay}. */
  public record GiveUp(int failures) implements Decision {}

  /** Validates the limits. */
  public RestartPolicy {
    requireAtMost("restart first delay", firstDelay, "the restart step", step);
    requireAtMost("restart step", step, "the longest delay", maxDelay);
    if (firstDelay.isNegative()) {
      throw new IllegalArgumentException(
          "restart first delay must not be negative but is " + firstDelay);
    }
    requirePositive("restart step", step);
    requirePositive("restart steady time", steadyAfter);
    if (maxFailures < 1) {
      throw new IllegalArgumentException(
          "restart failures must be at least 1 but is " + maxFailures);
    }
  }

  private static void requireAtMost(String name, Duration value, String limit, Duration max) {
    if (value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be at most %s %s but is %s".formatted(name, limit, max, value));
    }
  }

  private static void requirePositive(String name, Duration value) {
    if (!value.isPositive()) {
      throw new IllegalArgumentException("%s must be positive but is %s".formatted(name, value));
    }
  }

  /**
   * Returns the default policy: delays from 1 s doubling to 60 s, a new series after 60 s up, and a
   * node that counts as failed from its tenth failure.
   */
  public static RestartPolicy defaults() {
    Duration minute = Duration.ofSeconds(60);
    return new RestartPolicy(Duration.ofSeconds(1), Duration.ofSeconds(1), minute, minute, 10);
  }

  /** Returns this policy with another delay before the first restart of a series. */
  public RestartPolicy withFirstDelay(Duration newFirstDelay) {
    return new RestartPolicy(newFirstDelay, step, maxDelay, steadyAfter, maxFailures);
  }

  /**
   * Decides about one failure.
   *
   * @param earlierFailures the number of failures in the previous decision; 0 for the first failure
   * @param upFor how long the node had been up; zero if it never was
   */
  public Decision onExit(int earlierFailures, Duration upFor) {
    boolean steady = upFor.compareTo(steadyAfter) >= 0;
    int failures = steady ? 1 : earlierFailures + 1;
    return failures >= maxFailures
        ? new GiveUp(failures)
        : new Restart(
            failures == 1 ? firstDelay : new Backoff(step, maxDelay).after(failures), failures);
  }
}
