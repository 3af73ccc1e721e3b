package io.cusinart.core.operator.history;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Admits a burst of events and then a steady rate, by the generic cell rate algorithm (ITU-T
 * I.371). Thread-safe. An event that is not admitted causes no write.
 */
final class RateSampler {
  private final long intervalNanos;
  private final long toleranceNanos;

  /** The theoretical arrival time of the next event. */
  private final AtomicLong dueNanos;

  RateSampler(int perSecond, int burst, long nowNanos) {
    this.intervalNanos = 1_000_000_000L / perSecond;
    this.toleranceNanos = intervalNanos * (burst - 1);
    this.dueNanos = new AtomicLong(nowNanos);
  }

  boolean admit(long nowNanos) {
    while (true) {
      long due = dueNanos.get();
      long ahead = due - nowNanos;
      if (ahead > toleranceNanos) {
        return false;
      }
      if (dueNanos.compareAndSet(due, nowNanos + Math.max(0, ahead) + intervalNanos)) {
        return true;
      }
    }
  }
}
