package io.cusinart.core.leases;

import java.time.Duration;

/** The times of the lease protocol that are no settings. */
final class LeaseTimes {
  /** The interval of a client's renewals. It equals that of the pings which they replace. */
  static final Duration RENEW_INTERVAL = Duration.ofSeconds(2);

  /** The silence after which a client prefers the views of another worker. */
  static final Duration LATE_AFTER = RENEW_INTERVAL.plusMillis(250);

  /** The silence after which each side suspects the other. */
  static final Duration SUSPECT_AFTER = Duration.ofSeconds(5);

  /** The time for a client to reconnect after its stream was closed, and the shortest lease. */
  static final Duration RESET_GRACE = Duration.ofSeconds(6);

  /** The shortest lease of a client if a debugger may suspend it or one of its workers. */
  static final Duration DEBUGGER_LEASE = Duration.ofMinutes(10);

  private LeaseTimes() {}

  /** Returns the length of a lease for the setting {@code cusinart.cluster.remove-after}. */
  static Duration lengthOf(boolean debugged, Duration removeAfter) {
    return longer(removeAfter, debugged ? DEBUGGER_LEASE : RESET_GRACE);
  }

  static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? other : one;
  }
}
