package io.cusinart.core.execution;

import java.time.Duration;

/**
 * Decides which one of the calls of a cancelled task is ended by the cancellation. A client cannot
 * tell a task that releases its locks from one that goes on working. It therefore lets the first
 * calls work, and ends the task only if that makes more of them than a cleanup would. Thread-safe.
 */
final class CleanupAllowance {

  /** A number of calls that always work, and a time from the first in which further ones do. */
  private record Limit(int calls, Duration time) {}

  private static final Limit CLEANUP = new Limit(10, Duration.ofSeconds(1));

  /**
   * The limit for a task that cannot have noticed its cancellation. It is probably in a loop, which
   * should end before the worker gives the task up.
   */
  private static final Limit LOOP = new Limit(3, Duration.ofMillis(100));

  private long calls;
  private long firstCallNanos;
  private boolean noticed;
  private boolean taken;

  /** Records that the task has asked whether it is cancelled, and has learned that it is. */
  synchronized void onNoticed() {
    noticed = true;
  }

  /**
   * Counts a call. Returns true if it must end, which at most one call does.
   *
   * @param underWay whether the call had begun when the task was cancelled
   * @param stalled whether the call has waited in vain for its reply
   */
  synchronized boolean endsCall(boolean underWay, boolean stalled, long nowNanos) {
    if (calls++ == 0) {
      firstCallNanos = nowNanos;
      noticed |= !underWay;
    }
    Limit limit = noticed ? CLEANUP : LOOP;
    boolean exhausted =
        calls > limit.calls() && nowNanos - firstCallNanos >= limit.time().toNanos();
    boolean ends = !taken && (stalled || exhausted);
    taken |= ends;
    return ends;
  }
}
