package io.cusinart.dataflow;

/**
 * The number of partitions of a dataset. Immutable.
 *
 * @param width the number that a shuffle keeps. For a union it is that of the widest member, or a
 *     loop that unites its result with the previous one would double it in each round
 * @param needed the part of the width that is due to the known size of the data, or to a request of
 *     the program. The other partitions may be nearly empty
 */
record Extent(int partitions, int width, int needed) {

  static Extent of(int partitions) {
    return new Extent(partitions, partitions, partitions);
  }

  /** Returns the extent of both datasets together. */
  Extent plus(Extent other) {
    return new Extent(
        Math.addExact(partitions, other.partitions),
        Math.max(width, other.width),
        Math.max(needed, other.needed));
  }
}
