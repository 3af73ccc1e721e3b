package io.cusinart.http.internal;

import java.time.Duration;

/**
 * The recent activity of a connection or a request, and the rules for disconnecting it. Immutable.
 *
 * @param bytes the memory that it holds
 * @param inactiveNanos the time since the client's last progress
 * @param holdingNanos the time for which the server has waited for the client's current buffer
 * @param lagNanos the time by which the client of a request has fallen behind {@link #FAST_RATE}
 */
record ClientActivity(
    ExchangeState state, long bytes, long inactiveNanos, long holdingNanos, long lagNanos) {

  /** Time without progress after which a client counts as stalled. */
  static final long STALLED_NANOS = Duration.ofSeconds(2).toNanos();

  /** Time for one buffer after which a client counts as slow. */
  static final long SLOW_NANOS = Duration.ofSeconds(10).toNanos();

  /** The bytes a second at which a client does not lag. */
  static final long FAST_RATE = 1 << 20;

  /** Disconnecting a client that holds less memory would gain too little. */
  private static final int MIN_RECLAIMED_BYTES = 2 << 10;

  /** Returns whether the deadline of the state has passed. */
  boolean isOverdue(ConnectionSettings settings) {
    return switch (state) {
      case WAITING -> inactiveNanos > settings.stallTimeout().toNanos();
      case IDLE -> inactiveNanos > settings.idleTimeout().toNanos();
      case BUSY, UNUSED, QUIET -> false;
    };
  }

  /**
   * Returns whether the client may be disconnected because others need memory.
   *
   * @param urgent whether even short requests are refused, so that a brief pause is sufficient
   */
  boolean mayLoseMemory(boolean urgent) {
    return state != ExchangeState.BUSY
        && bytes >= MIN_RECLAIMED_BYTES
        && (isStalledOrSlow() || (urgent && inactiveNanos > 0));
  }

  /** Returns whether the client may be disconnected because its port has no place for another. */
  boolean mayLosePlace(ConnectionSettings settings) {
    return switch (state) {
      case BUSY -> false;
      case WAITING -> isStalledOrSlow();
      case IDLE -> true;
      case UNUSED -> inactiveNanos >= SLOW_NANOS;
      case QUIET -> inactiveNanos > settings.idleTimeout().toNanos();
    };
  }

  /**
   * Returns whether a client makes progress, but too little to end its request soon. Lagging
   * clients may keep only a part of the memory and of the places.
   */
  boolean isLagging() {
    return state != ExchangeState.BUSY && bytes >= MIN_RECLAIMED_BYTES && lagNanos >= STALLED_NANOS;
  }

  private boolean isStalledOrSlow() {
    return inactiveNanos >= STALLED_NANOS || holdingNanos >= SLOW_NANOS;
  }

  long waitedNanos() {
    return Math.max(inactiveNanos, holdingNanos);
  }

  /** Returns the space-time product, by which the clients that lose memory are ordered. */
  double cost() {
    return (double) bytes * waitedNanos();
  }
}
