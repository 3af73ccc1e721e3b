package io.cusinart.state.crdt.internal;

/** The function from which the digests and checksums of buckets are built. Stateless. */
public final class HashStep {

  private HashStep() {}

  /** Adds a value to a hash. Must never change. */
  public static long mix(long hash, long value) {
    long product = (hash + value + 1) * 0x9e3779b97f4a7c15L;
    product = (product ^ (product >>> 32)) * 0x9e3779b97f4a7c15L;
    return product ^ (product >>> 32);
  }
}
