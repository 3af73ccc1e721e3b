package io.cusinart.core.leases;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures the time for which this process has been running. A process that was suspended, or got
 * no processor, cannot know if its peers were silent in that time. Not thread-safe.
 */
final class RunningClock {
  /** The time that a pause counts for, so that a process that is always late makes progress. */
  private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private final LongSupplier nanoTime;
  private final long longestGapNanos;
  private long lastReadNanos;
  private long runningNanos;

  /** Creates a clock that is read at least once per {@code tick} while the process runs. */
  RunningClock(LongSupplier nanoTime, Duration tick) {
    this.nanoTime = nanoTime;
    this.longestGapNanos = 2 * tick.toNanos();
    this.lastReadNanos = nanoTime.getAsLong();
  }

  /** Returns the nanoseconds of running since this clock was created. */
  long now() {
    long readNanos = nanoTime.getAsLong();
    long gapNanos = readNanos - lastReadNanos;
    lastReadNanos = readNanos;
    runningNanos += gapNanos > longestGapNanos ? PAUSE_NANOS : gapNanos;
    return runningNanos;
  }

  /** Returns whether the process has run for this long since an earlier value of {@link #now}. */
  boolean hasPassed(Duration time, long sinceNanos) {
    return now() - sinceNanos >= time.toNanos();
  }

  /** Returns the time of the underlying clock, which includes pauses. */
  long nanoTime() {
    return nanoTime.getAsLong();
  }
}
