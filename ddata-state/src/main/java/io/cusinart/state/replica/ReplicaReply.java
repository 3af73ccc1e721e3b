package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EncodedValue;
import java.time.Duration;
import java.util.BitSet;
import java.util.Locale;

/**
 * The reply to a {@link PeerRequest}. Immutable.
 *
 * @param refusal the reason if the request failed; empty if it succeeded
 * @param bucket the requested bucket, encoded by {@link BucketWire}; empty otherwise
 * @param listed the buckets of the sender, if a listing was requested
 * @param number the number of a change: with digests, the last one that they cover; in reply to
 *     changes, that up to which the receiver has all
 * @param partial see {@link BucketDiff#partial}
 * @param spread true if the requested bucket is the home of a spread collection
 * @param starting true if the sender is still fetching the state, and may lack writes that it or
 *     its predecessor has confirmed
 * @param sources {@linkplain ChangeNumbers#sources changes that cover} the bucket
 */
record ReplicaReply(
    String refusal,
    EncodedValue bucket,
    Listing listed,
    long number,
    boolean partial,
    boolean spread,
    boolean starting,
    StateToken sources) {

  /**
   * The buckets of a replica.
   *
   * @param empty the ordinals of the empty buckets, as by {@link BitSet#toByteArray}
   * @param digests the digests of the other buckets, 8 bytes each
   */
  record Listing(EncodedValue empty, EncodedValue digests) {
    static final Listing NONE = new Listing(EncodedValue.EMPTY, EncodedValue.EMPTY);
  }

  /** Confirms that changes were merged, and stored if the bucket is durable. */
  static final ReplicaReply DONE = new ReplicaReply("", EncodedValue.EMPTY);

  ReplicaReply(String refusal, EncodedValue bucket) {
    this(refusal, bucket, Listing.NONE, 0, false, false, false, StateToken.NONE);
  }

  static ReplicaReply listing(BitSet empty, EncodedValue digests, long number) {
    return new ReplicaReply(
        "",
        EncodedValue.EMPTY,
        new Listing(new EncodedValue(empty.toByteArray()), digests),
        number,
        false,
        false,
        false,
        StateToken.NONE);
  }

  static ReplicaReply confirming(long number) {
    return listing(new BitSet(), EncodedValue.EMPTY, number);
  }

  /** Returns the content of a bucket, or a refusal if it exceeds the size limit of messages. */
  static ReplicaReply of(BucketDiff diff, boolean spread, StateToken sources) {
    Bucket bucket = diff.delta();
    EncodedValue bytes = BucketWire.bytes(bucket);
    return bytes.size() <= PeerWire.MOST
        ? new ReplicaReply("", bytes, Listing.NONE, 0, diff.partial(), spread, false, sources)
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

  ReplicaReply asStarting() {
    return new ReplicaReply(refusal, bucket, listed, number, partial, spread, true, sources);
  }

  /** Returns this reply, or throws its refusal. */
  ReplicaReply orThrow() {
    if (!refusal.isEmpty()) {
      throw new RuntimeFailure.Unavailable(refusal, Duration.ofSeconds(1));
    }
    return this;
  }
}
