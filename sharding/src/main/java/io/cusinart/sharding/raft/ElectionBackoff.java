package io.cusinart.sharding.raft;

/**
 * Lengthens two timeouts of a member whose group is slow: the wait of a candidate for votes, and
 * that of a leader for a majority. Pure; not thread-safe.
 *
 * <p>Raft keeps no leader unless a round trip is much shorter than these timeouts (paper, section
 * 5.6). They therefore grow when they have proved too short, as for the view changes in Castro and
 * Liskov, "Practical Byzantine Fault Tolerance" (1999). The wait of a follower for its leader never
 * grows, so a leader that hangs is replaced as quickly as ever.
 */
final class ElectionBackoff {

  /** The largest multiple of a timeout. Clients do not wait for a slower group. */
  static final int MAX_FACTOR = 4;

  /** Time after the last sign of slowness at which the timeouts are normal again. */
  static final long MEMORY_MILLIS = 60_000;

  private long slowUntil = Long.MIN_VALUE;
  private int voteFactor = 1;

  /** Notes that a majority has been silent for longer than normal. */
  void onSlowMajority(long now) {
    voteFactor = voteFactor(now);
    slowUntil = now + MEMORY_MILLIS;
  }

  /** Notes an election that has found no leader in time, although a majority had agreed to it. */
  void onElectionTimeout(long now) {
    onSlowMajority(now);
    voteFactor = Math.min(2 * voteFactor, MAX_FACTOR);
  }

  /** Returns the multiple of the normal time for which a candidate waits for votes. */
  int voteFactor(long now) {
    return now < slowUntil ? voteFactor : 1;
  }

  /** Returns the multiple of the election timeout for which a leader waits for a majority. */
  int quorumFactor(long now) {
    return now < slowUntil ? MAX_FACTOR : 1;
  }
}
