package io.cusinart.state.crdt;

import static io.cusinart.state.crdt.internal.HashStep.mix;

import io.cusinart.state.crdt.DotStore.Write;

/**
 * The hashes of a bucket, which are part of the protocol and must never change. The digest chains
 * all writes. The checksum adds them up, so a change updates it without reading the other entries.
 * Stateless.
 */
final class BucketHashes {

  private BucketHashes() {}

  static long digestOf(Bucket bucket) {
    long[] hash = {ofContext(bucket.context())};
    bucket.forEach((_, store) -> {
      for (Write write : store.writes()) {
        hash[0] = mixWrite(hash[0], write);
      }
    });
    return hash[0];
  }

  static long ofContext(CausalContext context) {
    long[] hash = {1};
    context.forEach(
        range -> hash[0] = mix(mix(mix(hash[0], range.replica()), range.first()), range.last()));
    return hash[0];
  }

  static long sumOf(DotStore store) {
    long sum = 0;
    for (Write write : store.writes()) {
      sum += mixWrite(0, write);
    }
    return sum;
  }

  private static long mixWrite(long before, Write write) {
    long hash = mix(mix(before, write.dot().replica()), write.dot().number());
    if (write.content() instanceof DotValue.Count count) {
      hash = mix(mix(hash, count.increments()), count.decrements());
      hash = mix(mix(hash, count.deletedIncrements()), count.deletedDecrements());
      hash = mix(hash, count.expiresAtMillis());
    }
    return hash;
  }
}
