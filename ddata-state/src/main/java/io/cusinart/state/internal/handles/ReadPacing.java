package io.cusinart.state.internal.handles;

import java.time.Duration;

/**
 * Limits the share of time in which one subscription reads a large value. Not thread-safe.
 *
 * <p>If reading the value repeatedly takes 2 ms or more, each read is followed by a pause three
 * times as long, up to 5 s.
 */
final class ReadPacing {

  private static final long SLOW_NANOS = Duration.ofMillis(2).toNanos();
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int PAUSE_FACTOR = 3;

  private long lastReadNanos;
  private long lastEndNanos;
  private long pauseNanos;

  /** One slow read causes no pause, because it may only have loaded classes. */
  void recordRead(long startNanos, long endNanos) {
    long shorter = Math.min(lastReadNanos, endNanos - startNanos);
    pauseNanos = shorter < SLOW_NANOS ? 0 : Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * shorter);
    lastReadNanos = endNanos - startNanos;
    lastEndNanos = endNanos;
  }

  /** Returns the time until the next read may begin, which is not positive if it may now. */
  Duration remainingPause(long nowNanos) {
    return Duration.ofNanos(pauseNanos == 0 ? 0 : lastEndNanos + pauseNanos - nowNanos);
  }
}
