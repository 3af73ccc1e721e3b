package io.cusinart.state.replica;

import io.cusinart.state.crdt.EncodedValue;

/**
 * A request from one node to another about a bucket: to merge changes, or to return its content.
 * Immutable.
 *
 * @param ordinal see {@link BucketId#ordinal}
 * @param news changes to merge, encoded by {@link BucketWire}; empty to ask for the whole bucket
 * @param listsEmpty whether the request asks for {@link ReplicaReply#empty} instead
 */
record ReplicaRequest(int ordinal, EncodedValue news, boolean listsEmpty) {

  /** Asks which buckets are empty. Earlier releases reply with the first bucket, and name none. */
  static final ReplicaRequest LIST_EMPTY = new ReplicaRequest(0, EncodedValue.EMPTY, true);

  ReplicaRequest(int ordinal, EncodedValue news) {
    this(ordinal, news, false);
  }

  /** Creates a request for the content of a bucket. */
  static ReplicaRequest whole(BucketSlot slot) {
    return new ReplicaRequest(slot.id().ordinal(), EncodedValue.EMPTY);
  }

  boolean asksForAll() {
    return news.size() == 0;
  }
}
