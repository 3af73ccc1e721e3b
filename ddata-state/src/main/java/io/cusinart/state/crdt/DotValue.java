package io.cusinart.state.crdt;

/** The content of a write. Immutable. */
public sealed interface DotValue {

  /**
   * Returns the time of expiry in milliseconds since the epoch, or 0 if the content does not
   * expire.
   */
  long expiresAtMillis();

  /** Returns the approximate encoded size. */
  int bytes();

  /**
   * One replica's share of a counter, as in a PN-counter: sums that only grow. The value of the
   * counter is the sum over all replicas. Deletion records the sums that the deleting node knew, so
   * that concurrent increments still count.
   *
   * @param increments sum of all positive changes
   * @param decrements sum of the absolute values of all negative changes
   * @param deletedIncrements part of {@code increments} that was deleted
   * @param deletedDecrements part of {@code decrements} that was deleted
   */
  record Count(
      long increments,
      long decrements,
      long deletedIncrements,
      long deletedDecrements,
      long expiresAtMillis)
      implements DotValue {

    static final Count ZERO = new Count(0, 0, 0, 0, 0);

    /** Returns this replica's contribution to the counter. */
    public long value() {
      return (increments - deletedIncrements) - (decrements - deletedDecrements);
    }

    /** Returns whether nothing was counted since the last deletion. */
    public boolean isDeleted() {
      return increments == deletedIncrements && decrements == deletedDecrements;
    }

    Count plus(long by, long newExpiresAtMillis) {
      return new Count(
          Math.addExact(increments, Math.max(by, 0)),
          Math.addExact(decrements, Math.negateExact(Math.min(by, 0))),
          deletedIncrements,
          deletedDecrements,
          Math.max(expiresAtMillis, newExpiresAtMillis));
    }

    Count deleted() {
      return new Count(increments, decrements, increments, decrements, expiresAtMillis);
    }

    Count sum(Count other) {
      return new Count(
          Math.addExact(increments, other.increments),
          Math.addExact(decrements, other.decrements),
          deletedIncrements + other.deletedIncrements,
          deletedDecrements + other.deletedDecrements,
          Math.max(expiresAtMillis, other.expiresAtMillis));
    }

    /** Merges two versions of the same count. */
    public Count join(Count other) {
      return new Count(
          Math.max(increments, other.increments),
          Math.max(decrements, other.decrements),
          Math.max(deletedIncrements, other.deletedIncrements),
          Math.max(deletedDecrements, other.deletedDecrements),
          Math.max(expiresAtMillis, other.expiresAtMillis));
    }

    @Override
    public int bytes() {
      return 24;
    }
  }

  /**
   * A value of a register, map, set or flag.
   *
   * @param atMillis time of the write by the writer's clock, in milliseconds since the epoch
   * @param node name of the node that wrote it; empty where it is not needed
   */
  record Written(EncodedValue value, long atMillis, String node, long expiresAtMillis)
      implements DotValue {

    @Override
    public int bytes() {
      return value.size() + node.length() + 16;
    }
  }
}
