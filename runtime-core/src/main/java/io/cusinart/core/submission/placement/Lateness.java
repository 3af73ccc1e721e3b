package io.cusinart.core.submission.placement;

/** The age of an unanswered attempt, compared with its predicted time. */
public enum Lateness {
  /** The attempt may be running normally. */
  IN_TIME,
  /** The attempt has taken ten times as long as predicted, and at least a second. */
  OVERDUE,
  /** The attempt is overdue, and has taken at least 30 s. */
  STALLED;

  /** The age below which every attempt is in time. */
  public static final long MIN_OVERDUE_NANOS = 1_000_000_000;

  private static final long MIN_STALLED_NANOS = 30_000_000_000L;
  private static final int FACTOR = 10;

  /** Returns the lateness of an attempt whose prediction rests on measurements. */
  public static Lateness of(long ageNanos, long predictedNanos) {
    if (ageNanos < MIN_OVERDUE_NANOS || ageNanos / FACTOR < predictedNanos) {
      return IN_TIME;
    }
    return ageNanos < MIN_STALLED_NANOS ? OVERDUE : STALLED;
  }
}
