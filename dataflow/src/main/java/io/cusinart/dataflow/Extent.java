package io.cusinart.dataflow;

/**
 * The number of partitions of a dataset. Immutable.
 *
 * @param width the number that a shuffle keeps. For a union it is that of the widest member, or a
 *     loop that unites its result with the previous one would double it in each round
 */
record Extent(int partitions, int width) {

  static Extent of(int partitions) {
    return new Extent(partitions, partitions);
  }

  /** Returns the extent of both datasets together. */
  Extent plus(Extent other) {
    return new Extent(Math.addExact(partitions, other.partitions), Math.max(width, other.width));
  }
}
