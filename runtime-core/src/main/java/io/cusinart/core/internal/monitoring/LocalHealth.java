package io.cusinart.core.internal.monitoring;

import java.time.Duration;

/**
 * Measures whether this node itself runs on time, from the delays of a periodic tick. A node that
 * is starved or was paused cannot tell its own slowness from that of others, so its deadlines are
 * multiplied. This is the local health multiplier of Dadgar, Phillips and Currey, "Lifeguard: Local
 * Health Awareness for More Accurate Failure Detection" (DSN-W 2018). Not thread-safe.
 */
final class LocalHealth {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /** Limits the multiplier to 4, so that a starved node still leaves a minority in the end. */
  private static final long MAX_PENALTY = 3 * SECOND;

  /** Running on time for this many seconds makes up for one second of delay. */
  private static final int RECOVERY = 2;

  private final long tickNanos;

  /** The sum of the recent delays. */
  private long penaltyNanos;

  LocalHealth(Duration tick) {
    this.tickNanos = tick.toNanos();
  }

  /** Records a tick, and returns the part of the elapsed time in which this node was running. */
  long onTick(long elapsedNanos) {
    long toleratedNanos = 2 * tickNanos;
    if (elapsedNanos > toleratedNanos) {
      penaltyNanos = Math.min(MAX_PENALTY, penaltyNanos + elapsedNanos - tickNanos);
      return toleratedNanos;
    }
    penaltyNanos = Math.max(0, penaltyNanos - elapsedNanos / RECOVERY);
    return elapsedNanos;
  }

  /** Returns the factor for deadlines and intervals, 1 to 4. */
  int multiplier() {
    return 1 + (int) ((penaltyNanos + SECOND / 2) / SECOND);
  }
}
