package io.cusinart.state.simulation;

import java.util.BitSet;

/**
 * The writes that a replica must have received, by their numbers. It may have more. Not
 * thread-safe.
 *
 * @param overwritten those of them that a put has replaced
 * @param removed those of them that a removal has seen
 */
record Knowledge(BitSet seen, BitSet overwritten, BitSet removed) {
  Knowledge() {
    this(new BitSet(), new BitSet(), new BitSet());
  }

  void add(Knowledge other) {
    seen.or(other.seen);
    overwritten.or(other.overwritten);
    removed.or(other.removed);
  }

  Knowledge copy() {
    var copy = new Knowledge();
    copy.add(this);
    return copy;
  }

  /** Returns the part that concerns some writes. */
  Knowledge about(BitSet writes) {
    Knowledge part = copy();
    part.seen.and(writes);
    part.overwritten.and(writes);
    part.removed.and(writes);
    return part;
  }
}
