package io.cusinart.log;

import java.time.Duration;

/**
 * The limits of what a log keeps. Whole segments are deleted, so a log keeps up to a quarter more.
 * Immutable.
 *
 * @param bytes the size that is kept at least; 0 for no limit
 * @param age the time after its append for which a record is kept; zero for no limit
 */
public record Retention(long bytes, Duration age) {

  /** Keeps all records, as a new log does. */
  public static final Retention UNLIMITED = new Retention(0, Duration.ZERO);

  /** Checks that the limits are not negative. */
  public Retention {
    if (bytes < 0 || age.isNegative() || (age.isPositive() && age.toMillis() == 0)) {
      throw new IllegalArgumentException(
          "a retention needs 0 or more bytes, and an age of zero or at least 1 ms, but has %s and %s"
              .formatted(bytes, age));
    }
  }

  /** Returns a retention by size only. */
  public static Retention ofBytes(long bytes) {
    return new Retention(bytes, Duration.ZERO);
  }

  /** Returns a retention by age only. */
  public static Retention ofAge(Duration age) {
    return new Retention(0, age);
  }
}
