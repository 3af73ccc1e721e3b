package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EntryKey;
import java.util.ArrayList;

/**
 * The part of a bucket that another replica may lack. Immutable.
 *
 * @param delta the part
 * @param partial true if values were left out for their size, so that the replica must ask again
 */
record BucketDiff(Bucket delta, boolean partial) {

  /** The bytes of a write beside its content and key. */
  private static final int WRITE_BYTES = 24;

  /**
   * Finds the part of a bucket for a replica with this causal context. It has all counts, because
   * they change under one dot, and the dots of all removed writes. A partial diff has neither, so
   * that a write is never removed before its replacement has arrived.
   */
  static BucketDiff of(Bucket bucket, CausalContext seen, int maxBytes) {
    CausalContext unseen = bucket.context().minus(seen);
    var fitting = new ArrayList<Dot>();
    long[] bytes = {0};
    bucket.forEachWrittenIn(
        unseen,
        (key, store) -> {
          for (Write write : store.writes()) {
            if (bytes[0] <= maxBytes
                && write.content() instanceof Written
                && unseen.contains(write.dot())) {
              fitting.add(write.dot());
              bytes[0] +=
                  WRITE_BYTES + key.name().length() + key.field().size() + write.content().bytes();
            }
          }
        });
    if (bytes[0] > maxBytes) {
      return new BucketDiff(select(bucket, CausalContext.ofDots(fitting)), true);
    }
    if (unseen.equals(bucket.context())) {
      return new BucketDiff(bucket, false);
    }
    CausalContext known = bucket.valueDots().minus(unseen);
    return new BucketDiff(select(bucket, bucket.context().minus(known)), false);
  }

  private static Bucket select(Bucket bucket, CausalContext dots) {
    var keys = new ArrayList<EntryKey>();
    var stores = new ArrayList<DotStore>();
    bucket.forEachWrittenIn(
        dots,
        (key, store) -> {
          var writes = new ArrayList<Write>();
          for (Write write : store.writes()) {
            if (dots.contains(write.dot())) {
              writes.add(write);
            }
          }
          keys.add(key);
          stores.add(new DotStore(writes));
        });
    return Bucket.checked(keys, stores, dots);
  }
}
