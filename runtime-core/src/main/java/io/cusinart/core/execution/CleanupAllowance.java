package io.cusinart.core.execution;

import java.time.Duration;

/**
 * Decides which one of the calls of a cancelled task is ended by the cancellation. A client cannot
 * tell a task that releases its locks from one that goes on working. It therefore lets the first
 * calls work, and ends the task only if that makes more of them than a cleanup would. Not
 * thread-safe.
 */
final class CleanupAllowance {

  /** The number of calls that work however slowly the task makes them. */
  static final int CALLS = 10;

  /** The time from the first call in which any number of calls work. */
  static final Duration TIME = Duration.ofSeconds(1);

  private long calls;
  private long firstCallNanos;
  private boolean taken;

  /**
   * Counts a call. Returns true if it must end, which at most one call does.
   *
   * @param stalled whether the call has waited in vain for its reply
   */
  boolean endsCall(boolean stalled, long nowNanos) {
    if (calls++ == 0) {
      firstCallNanos = nowNanos;
    }
    boolean exhausted = calls > CALLS && nowNanos - firstCallNanos >= TIME.toNanos();
    boolean ends = !taken && (stalled || exhausted);
    taken |= ends;
    return ends;
  }
}
