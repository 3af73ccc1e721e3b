package io.cusinart.core.health;

import io.cusinart.core.services.HealthIssue;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last result of a health check and the start time of its current run. Thread-safe; the caller
 * supplies the time.
 */
final class CheckState {

  private final HealthCheck check;
  private Optional<HealthIssue> lastResult = Optional.empty();
  private boolean running;
  private boolean completed;
  private boolean hasResult;
  private boolean starting;
  private long startNanos;
  private @Nullable Class<?> lastFailure;

  CheckState(HealthCheck check) {
    this.check = check;
  }

  /**
   * Returns the state of a check that is added to a running node. It reports no issue until its
   * first run has completed.
   */
  static CheckState added(HealthCheck check) {
    var state = new CheckState(check);
    state.completed = true;
    state.starting = true;
    return state;
  }

  HealthCheck check() {
    return check;
  }

  /**
   * Marks the check as running and returns true, or returns false if it is still running. A check
   * that hangs therefore occupies one thread at most.
   */
  synchronized boolean start(long nowNanos) {
    if (running) {
      return false;
    }
    running = true;
    startNanos = nowNanos;
    return true;
  }

  /**
   * Returns whether this failure should be logged: the last run succeeded, or failed with another
   * type of exception.
   */
  synchronized boolean isNewFailure(@Nullable Throwable failure) {
    Class<?> before = lastFailure;
    lastFailure = failure == null ? null : failure.getClass();
    return lastFailure != null && !lastFailure.equals(before);
  }

  /** Records the result of a run. */
  synchronized void recordResult(Optional<HealthIssue> found) {
    running = false;
    completed = true;
    hasResult = true;
    starting &= found.filter(HealthIssue::blocking).isPresent();
    lastResult = found;
  }

  /** Returns whether the check was added to a running node and has blocked readiness ever since. */
  synchronized boolean isStarting() {
    return starting;
  }

  synchronized boolean hasResult() {
    return hasResult;
  }

  /** Returns whether the first run has not completed yet but is still within its timeout. */
  synchronized boolean isPending(long nowNanos, Duration timeout) {
    return !completed && (!running || nowNanos - startNanos <= timeout.toNanos());
  }

  /** Returns the current issue: the last result, or a timeout if the current run takes too long. */
  synchronized Optional<HealthIssue> currentIssue(long nowNanos, Duration timeout) {
    long taken = nowNanos - startNanos;
    if (!running || taken <= timeout.toNanos()) {
      return lastResult;
    }
    return Optional.of(
        HealthIssue.blocks(
            check.name(),
            String.format(
                Locale.ROOT,
                "%s: no result for %d s, the limit is %s (cusinart.health.conditions.patience)",
                check.timeoutMessage(),
                taken / 1_000_000_000,
                timeout)));
  }
}
