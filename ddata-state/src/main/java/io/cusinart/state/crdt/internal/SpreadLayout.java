package io.cusinart.state.crdt.internal;

/** Assigns the elements of a spread set or map to buckets. Must never change. Stateless. */
public final class SpreadLayout {

  /** The number of buckets over which a collection is spread. */
  public static final int PARTS = 1_024;

  private SpreadLayout() {}

  /** Returns the index of the bucket for the elements with this hash. */
  public static int partOf(int home, int elementHash) {
    return (home + (elementHash >>> 22)) % PARTS;
  }
}
