package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;

/** The limits of the changes that an event loop may encode or merge. Stateless. */
final class SmallChanges {

  /** The maximum size of a message with such changes. */
  static final int MAX_BYTES = 8 * 1_024;

  /** The maximum number of deltas in that message. */
  static final int MAX_DELTAS = 64;

  /** The maximum number of writes that a merge may remove. */
  static final int MAX_REMOVALS = 256;

  private SmallChanges() {}

  static boolean fit(int deltas, long bytes) {
    return deltas <= MAX_DELTAS && bytes <= MAX_BYTES;
  }

  /** Tests the effect of a delta, since a few bytes of causal context can empty a large bucket. */
  static boolean removeFew(Bucket delta, Bucket bucket) {
    return bucket.size() <= MAX_REMOVALS
        || delta.context().countCommon(bucket.context()) <= MAX_REMOVALS;
  }
}
