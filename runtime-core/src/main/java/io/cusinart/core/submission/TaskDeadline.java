package io.cusinart.core.submission;

import java.time.Duration;

/** The deadline of a task, with a clock that can be stopped. Changed under the lock of the task. */
final class TaskDeadline {
  private final long timeoutNanos;
  private volatile long deadlineNanos;
  private volatile boolean stopped;
  private long stoppedNanos;

  TaskDeadline(Duration timeout, long nowNanos) {
    this.timeoutNanos = timeout.toNanos();
    this.deadlineNanos = nowNanos + timeoutNanos;
  }

  /** Returns whether the deadline has passed. Thread-safe. */
  boolean hasPassed(long nowNanos) {
    return !stopped && nowNanos - deadlineNanos >= 0;
  }

  /** Returns the time that is left while the clock runs; negative after the deadline. */
  long leftNanos(long nowNanos) {
    return deadlineNanos - nowNanos;
  }

  /** Stops the clock, which must be running. */
  void stop(long nowNanos) {
    stoppedNanos = nowNanos;
    stopped = true;
  }

  /** Lets the clock run again, if it was stopped. */
  void resume(long nowNanos) {
    if (stopped) {
      long left = leftNanos(stoppedNanos);
      deadlineNanos = nowNanos + left;
      stopped = false;
    }
  }

  /** Gives back time in which the task has only waited. */
  void extend(long nanos) {
    long before = deadlineNanos;
    deadlineNanos = before + nanos;
  }

  /** Starts the whole timeout again. */
  void restart(long nowNanos) {
    deadlineNanos = nowNanos + timeoutNanos;
    stopped = false;
  }
}
