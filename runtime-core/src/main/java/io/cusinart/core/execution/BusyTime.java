package io.cusinart.core.execution;

import java.util.function.LongSupplier;

/**
 * The integral of the number of busy threads over time. Reads the clock only when that number
 * changes, so a saturated pool pays nothing. Not thread-safe.
 */
final class BusyTime {

  private final LongSupplier nanoClock;
  private int busyThreads;
  private long changedNanos;
  private long totalNanos;

  BusyTime(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  void setBusyThreads(int threads) {
    if (threads != busyThreads) {
      long now = nanoClock.getAsLong();
      totalNanos += busyThreads * (now - changedNanos);
      changedNanos = now;
      busyThreads = threads;
    }
  }

  long totalNanos() {
    return totalNanos + busyThreads * (nanoClock.getAsLong() - changedNanos);
  }
}
