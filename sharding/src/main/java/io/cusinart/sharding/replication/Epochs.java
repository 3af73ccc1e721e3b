package io.cusinart.sharding.replication;

/**
 * The epoch of a Raft group, kept in the upper 32 bits of its term. It grows when the group is
 * formed anew without a majority. Logs of different epochs may disagree about committed entries, so
 * a replica deletes its data before it follows a later epoch. Stateless.
 */
final class Epochs {

  private static final int TERM_BITS = 32;

  /** Bits that tell apart the epochs that two members begin without knowing of each other. */
  private static final int MEMBER_BITS = 8;

  private Epochs() {}

  /** Returns the first term of the epoch to which a term belongs. */
  static long startOf(long term) {
    return term >>> TERM_BITS << TERM_BITS;
  }

  /** Returns the number of times that the group of this term was formed anew. */
  static long countOf(long term) {
    return term >>> (TERM_BITS + MEMBER_BITS);
  }

  /** Returns the first term of the epoch that a member begins after this term. */
  static long next(long term, long member) {
    long suffix = member & ((1 << MEMBER_BITS) - 1);
    return (((countOf(term) + 1) << MEMBER_BITS) | suffix) << TERM_BITS;
  }
}
