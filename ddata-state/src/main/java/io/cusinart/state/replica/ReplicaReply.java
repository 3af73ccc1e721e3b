package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EncodedValue;
import java.util.BitSet;
import java.util.Locale;

/**
 * The reply to a {@link ReplicaRequest}. Immutable.
 *
 * @param refusal the reason if the request failed; empty if it succeeded
 * @param bucket the requested bucket, encoded by {@link BucketWire}; empty otherwise
 * @param empty if requested, the ordinals of the empty buckets, as by {@link BitSet#toByteArray}
 */
record ReplicaReply(String refusal, EncodedValue bucket, EncodedValue empty) {

  /** Confirms that changes were merged, and stored if the bucket is durable. */
  static final ReplicaReply DONE = new ReplicaReply("", EncodedValue.EMPTY);

  ReplicaReply(String refusal, EncodedValue bucket) {
    this(refusal, bucket, EncodedValue.EMPTY);
  }

  static ReplicaReply listing(BitSet empty) {
    return new ReplicaReply("", EncodedValue.EMPTY, new EncodedValue(empty.toByteArray()));
  }

  /** Returns the content of a bucket, or a refusal if it exceeds the size limit of messages. */
  static ReplicaReply whole(Bucket bucket) {
    EncodedValue bytes = BucketWire.bytes(bucket);
    return bytes.size() <= PeerWire.MOST
        ? new ReplicaReply("", bytes)
        : refused(
            String.format(
                Locale.ROOT,
                "the bucket of this name has %,d bytes there, more than the %,d of a message: it has the ids of %,d nodes; give all workers a data directory, so that they keep their ids",
                bytes.size(),
                PeerWire.MOST,
                bucket.context().replicas()));
  }

  static ReplicaReply refused(String why) {
    return new ReplicaReply(why, EncodedValue.EMPTY);
  }
}
