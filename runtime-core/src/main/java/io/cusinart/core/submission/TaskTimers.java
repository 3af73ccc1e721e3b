package io.cusinart.core.submission;

/**
 * The times at which a pending task needs attention: to be placed again, to continue after a
 * backoff, to be hedged, to be asked for, or to end after a cancellation. Guarded by the lock of
 * the task.
 */
final class TaskTimers {

  private static final long RETRY_INTERVAL_NANOS = 1_000_000_000;
  private static final long STATUS_QUERY_INTERVAL_NANOS = 5_000_000_000L;
  private static final long UNSET = Long.MAX_VALUE;

  private long retryNanos;
  private long resumeNanos = UNSET;
  private long lateNanos = UNSET;
  private long queriedNanos;
  private long graceEndsNanos = UNSET;
  private int overdueAttempt;
  private int sentAttempts;

  private static boolean hasPassed(long nanos, long nowNanos) {
    return nanos != UNSET && nowNanos - nanos >= 0;
  }

  void startRetryInterval(long nowNanos) {
    retryNanos = nowNanos + RETRY_INTERVAL_NANOS;
  }

  /** Returns whether it is time for another placement, which is true at most once a second. */
  boolean retryDue(long nowNanos) {
    boolean due = nowNanos - retryNanos >= 0;
    if (due) {
      startRetryInterval(nowNanos);
    }
    return due;
  }

  void startBackoff(long nanos, long nowNanos) {
    resumeNanos = nowNanos + nanos;
  }

  /** Returns whether the backoff after a failure is over. Returns true only once per backoff. */
  boolean resumeDue(long nowNanos) {
    boolean due = hasPassed(resumeNanos, nowNanos);
    if (due) {
      resumeNanos = UNSET;
    }
    return due;
  }

  /**
   * Records that an attempt was sent.
   *
   * @param lateAfterNanos the time after which it is late, or {@link HedgingPolicy#NEVER}
   */
  void attemptSent(long lateAfterNanos, long nowNanos) {
    sentAttempts++;
    queriedNanos = nowNanos;
    setLateTime(lateAfterNanos, nowNanos);
  }

  /** Returns whether a later attempt was sent. Without the lock, it may miss the latest one. */
  boolean isSuperseded(int attempt) {
    return attempt < sentAttempts;
  }

  boolean hasLateTime() {
    return lateNanos != UNSET;
  }

  /** Sets the time after which the latest attempt is late, or {@link HedgingPolicy#NEVER}. */
  void setLateTime(long lateAfterNanos, long sentNanos) {
    lateNanos = lateAfterNanos == HedgingPolicy.NEVER ? UNSET : sentNanos + lateAfterNanos;
  }

  /** Lets a task for whose hedge there is no node look again in a second. */
  void postponeHedge(long nowNanos) {
    setLateTime(RETRY_INTERVAL_NANOS, nowNanos);
  }

  /** Records that an attempt is overdue. Returns false if that was known. */
  boolean markOverdue(int attempt) {
    boolean first = attempt > overdueAttempt;
    overdueAttempt = Math.max(overdueAttempt, attempt);
    return first;
  }

  /** Returns whether the latest attempt has run long enough to be hedged. */
  boolean isLate(long nowNanos) {
    return hasPassed(lateNanos, nowNanos);
  }

  /** Returns whether the latest attempt was sent or asked for before this time. */
  boolean sentBefore(long nanos) {
    return queriedNanos - nanos < 0;
  }

  /** Returns whether 5 s have passed since the latest attempt was sent or asked for. */
  boolean statusQueryDue(long nowNanos) {
    return nowNanos - queriedNanos >= STATUS_QUERY_INTERVAL_NANOS;
  }

  void statusQueried(long nowNanos) {
    queriedNanos = nowNanos;
  }

  void startCancelGrace(long nanos, long nowNanos) {
    graceEndsNanos = nowNanos + nanos;
  }

  boolean cancelGraceExpired(long nowNanos) {
    return hasPassed(graceEndsNanos, nowNanos);
  }
}
