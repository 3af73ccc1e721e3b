package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.raft.RaftMember;

/**
 * Decides when a leader starts a leadership transfer that the placement asks for (thesis 3.10).
 * Pure; not thread-safe. All times are those of the group's clock.
 *
 * <p>A transfer pauses the shard, and a leader on a node that is still starting or overloaded
 * pauses it again and again. A shard that is in use therefore moves for balance only after the
 * placement has named the same successor for a while, and later still to the member that has just
 * lost or given up the leadership.
 */
final class TransferPolicy {

  /** Time for which commands are held back while another member takes over. */
  private static final long TRANSFER_MILLIS = 500;

  /** Time after an election or a failed transfer before the next transfer that can wait. */
  private static final long MIN_LEADERSHIP_MILLIS = 2_000;

  /** Time for which a shard counts as in use after a command or query. */
  private static final long IN_USE_MILLIS = 5_000;

  /** Time for which the placement must name the same successor of a shard that is in use. */
  private static final long SETTLE_MILLIS = 5_000;

  /** Time after an election before a shard that is in use returns to its previous leader. */
  private static final long RETURN_MILLIS = 15_000;

  /** The placement repeats its wish every second; after this time it has changed its mind. */
  private static final long WISH_EXPIRY_MILLIS = 2_500;

  private long predecessor = RaftMember.NOBODY;
  private long electedMillis;
  private long heldUntilMillis;
  private long inUseUntilMillis;
  private long wished = RaftMember.NOBODY;
  private long firstWishMillis;
  private long lastWishMillis;

  /** Notes the member that leads instead of this one, or {@link RaftMember#NOBODY}. */
  void onFollowing(long leader) {
    predecessor = leader;
  }

  void onElected(long nowMillis) {
    electedMillis = nowMillis;
    heldUntilMillis = nowMillis;
    inUseUntilMillis = nowMillis;
    wished = RaftMember.NOBODY;
  }

  /** Notes a command or query. */
  void onUsed(long nowMillis) {
    inUseUntilMillis = nowMillis + IN_USE_MILLIS;
  }

  /** Returns whether there was a command or query recently. */
  boolean isInUse(long nowMillis) {
    return nowMillis < inUseUntilMillis;
  }

  /** Returns whether commands are held back for a transfer. */
  boolean isHolding(long nowMillis) {
    return nowMillis < heldUntilMillis;
  }

  /**
   * Notes that the placement asks for a transfer, and returns whether it starts now.
   *
   * @param urgent whether this node cannot go on leading
   */
  boolean tryStart(long successor, boolean urgent, long nowMillis) {
    if (successor != wished || nowMillis - lastWishMillis > WISH_EXPIRY_MILLIS) {
      wished = successor;
      firstWishMillis = nowMillis;
    }
    lastWishMillis = nowMillis;
    if (nowMillis < (urgent ? heldUntilMillis : earliestForBalance(nowMillis))) {
      return false;
    }
    heldUntilMillis = nowMillis + TRANSFER_MILLIS;
    firstWishMillis = heldUntilMillis;
    return true;
  }

  private long earliestForBalance(long nowMillis) {
    long earliest = heldUntilMillis + MIN_LEADERSHIP_MILLIS;
    if (!isInUse(nowMillis)) {
      return earliest;
    }
    long settled = Math.max(earliest, firstWishMillis + SETTLE_MILLIS);
    return wished == predecessor ? Math.max(settled, electedMillis + RETURN_MILLIS) : settled;
  }
}
