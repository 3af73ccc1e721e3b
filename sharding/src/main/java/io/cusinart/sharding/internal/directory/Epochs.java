package io.cusinart.sharding.internal.directory;

import java.time.Instant;
import java.util.Optional;

/**
 * The epoch of a Raft group, kept in the upper bits of its term. Each recovery without a majority
 * starts an epoch. Logs of different epochs may disagree about committed entries, so a replica
 * never follows another epoch with the data of its own. Stateless.
 *
 * <p>A term consists of the time of the recovery (32 bits, seconds since 2025), the recovering
 * member (8 bits), the number of recoveries in its history (8 bits) and the election (16 bits,
 * which may carry over). The first two identify the epoch, so the later of two independent
 * recoveries prevails. Earlier releases put the number of recoveries and the member in place of the
 * time.
 */
public final class Epochs {

  private static final int TIME_SHIFT = 32;
  private static final int MEMBER_SHIFT = 24;
  private static final int COUNT_SHIFT = 16;
  private static final int BYTE = 0xFF;

  /** Position of the number of recoveries in an epoch without a time. */
  private static final int UNTIMED_COUNT_SHIFT = 40;

  private static final long ORIGIN_SECONDS = Instant.parse("2025-01-01T00:00:00Z").getEpochSecond();

  /** Lower values are epochs without a time. */
  private static final long MIN_TIME = 1 << 16;

  /** Leaves room for later epochs after a recovery with a clock that is far ahead. */
  private static final long MAX_TIME = Integer.MAX_VALUE - MIN_TIME;

  private Epochs() {}

  /** Returns a term that identifies the epoch of this one, and is above all of earlier epochs. */
  public static long startOf(long term) {
    return term >>> MEMBER_SHIFT << MEMBER_SHIFT;
  }

  /** Returns the part of a term from which replicas of all releases derive session numbers. */
  public static long sessionPrefixOf(long term) {
    return term >>> UNTIMED_COUNT_SHIFT;
  }

  /** Returns the first term of the epoch that a member starts after this term. */
  public static long next(long term, long member, long wallMillis) {
    long time =
        Math.max(
            timeOf(term) + 1, Math.clamp(wallMillis / 1_000 - ORIGIN_SECONDS, MIN_TIME, MAX_TIME));
    long count = Math.min(countOf(term) + 1, BYTE);
    return (time << TIME_SHIFT) | ((member & BYTE) << MEMBER_SHIFT) | (count << COUNT_SHIFT);
  }

  /**
   * Returns true if a later epoch may replace the data of a replica, because the operator accepted
   * that loss. This excludes an independent recovery, and commands from after the later one.
   *
   * @param writtenSeconds wall-clock time of the replica's last command; 0 if unknown
   */
  public static boolean replaces(long laterTerm, long ownTerm, long writtenSeconds) {
    boolean writtenSince =
        hasTime(laterTerm) && writtenSeconds - ORIGIN_SECONDS > timeOf(laterTerm);
    return countOf(laterTerm) > countOf(ownTerm) && !writtenSince;
  }

  /** Returns the time of the recovery that began the epoch of a term, if it has one. */
  public static Optional<Instant> recoveryTimeOf(long term) {
    return hasTime(term)
        ? Optional.of(Instant.ofEpochSecond(ORIGIN_SECONDS + timeOf(term)))
        : Optional.empty();
  }

  private static long timeOf(long term) {
    return term >>> TIME_SHIFT;
  }

  private static boolean hasTime(long term) {
    return timeOf(term) >= MIN_TIME;
  }

  private static long countOf(long term) {
    return hasTime(term) ? (term >>> COUNT_SHIFT) & BYTE : term >>> UNTIMED_COUNT_SHIFT;
  }
}
