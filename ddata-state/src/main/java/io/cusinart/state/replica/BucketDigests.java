package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.HashStep;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The hashes by which replicas compare their buckets. A dot identifies a key and its value, so
 * neither is read. Stateless.
 */
final class BucketDigests {

  /** The digest of an empty bucket. Not 0, which is the absence of a digest. */
  static final long EMPTY = 1;

  private BucketDigests() {}

  /** Returns the digest of a bucket. Must never change. */
  static long of(Bucket bucket) {
    return bucket.digest();
  }

  private static long[] digestsOf(List<BucketSlot> slots) {
    return slots.stream().mapToLong(BucketSlot::digest).toArray();
  }

  private static long rootOf(long[] digests) {
    return Arrays.stream(digests).reduce(0, HashStep::mix);
  }

  /** Creates the request for the digests of another replica. */
  static ReplicaRequest request(List<BucketSlot> slots) {
    return new ReplicaRequest(
        0, EncodedValue.EMPTY, true, rootOf(digestsOf(slots)), CausalContext.NONE);
  }

  /**
   * Answers that request. If the replicas are equal, all buckets are listed as empty, because none
   * needs to be read.
   *
   * @param number the number of a change that these slots have already
   */
  static ReplicaReply reply(List<BucketSlot> slots, ReplicaRequest request, long number) {
    long[] digests = digestsOf(slots);
    boolean equal = rootOf(digests) == request.digest();
    var empty = new BitSet();
    IntStream.range(0, digests.length).forEach(i -> empty.set(i, equal || digests[i] == EMPTY));
    ByteBuffer others = ByteBuffer.allocate(Long.BYTES * (digests.length - empty.cardinality()));
    IntStream.range(0, digests.length)
        .filter(i -> !empty.get(i))
        .forEach(i -> others.putLong(digests[i]));
    return ReplicaReply.listing(empty, new EncodedValue(others.array()), number);
  }

  /** Returns the ordinals of the slots for which the sender of a reply has nothing new. */
  static BitSet unchanged(List<BucketSlot> slots, ReplicaReply reply) {
    BitSet unchanged = BitSet.valueOf(reply.listed().empty().array());
    ByteBuffer digests = ByteBuffer.wrap(reply.listed().digests().array());
    for (int i = 0; i < slots.size() && digests.remaining() >= Long.BYTES; i++) {
      if (!unchanged.get(i) && digests.getLong() == slots.get(i).digest()) {
        unchanged.set(i);
      }
    }
    return unchanged;
  }
}
