package io.cusinart.core.submission.scheduling;

import java.time.Duration;

/** Conversion to nanoseconds that are clamped so that sums do not overflow. */
final class ClampedNanos {

  /**
   * The maximum, 36 years. It is longer than any real duration, and the sum of seven such values
   * still fits into a {@code long}.
   */
  static final long LIMIT = 1L << 60;

  private static final Duration LONGEST = Duration.ofNanos(LIMIT);

  private ClampedNanos() {}

  /** Rounds down and clamps to the range from 0 to {@link #LIMIT}. */
  static long of(double nanos) {
    return (long) Math.clamp(nanos, 0.0, (double) LIMIT);
  }

  static long of(Duration duration) {
    return duration.compareTo(LONGEST) >= 0 ? LIMIT : Math.max(0, duration.toNanos());
  }
}
