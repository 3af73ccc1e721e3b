package io.cusinart.core.execution;

import java.util.OptionalLong;

/**
 * Adds up the run times of the inputs of an isolated attempt, without the waits for its child JVMs.
 * Reads no clock. Thread-safe.
 */
final class InputClock {
  private long endedNanos;
  private OptionalLong runningSince = OptionalLong.empty();

  /** Starts the time of the next input, or starts it again. */
  synchronized void start(long nowNanos) {
    runningSince = OptionalLong.of(nowNanos);
  }

  /**
   * Ends the time of an input.
   *
   * @param reportedNanos the measurement of the child; 0 if there is none, as after a crash
   */
  synchronized void stop(long reportedNanos, long nowNanos) {
    endedNanos = reportedNanos > 0 ? endedNanos + reportedNanos : read(nowNanos);
    reset();
  }

  /** Forgets the time since the last start, because no input has run in it. */
  synchronized void reset() {
    runningSince = OptionalLong.empty();
  }

  /** Returns the time of the inputs that have ended. */
  synchronized long readEnded() {
    return endedNanos;
  }

  /** Returns the time of all inputs, including the one that runs. */
  synchronized long read(long nowNanos) {
    return endedNanos + readRunning(nowNanos);
  }

  /** Returns the time of the input that runs; 0 if none does. */
  synchronized long readRunning(long nowNanos) {
    return Math.max(0, nowNanos - runningSince.orElse(nowNanos));
  }
}
