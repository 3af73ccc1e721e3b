package io.cusinart.core.internal.blocks;

import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** The messages by which nodes read and release shared results. */
final class BlockProtocol {

  /** The size from which a reply takes no further chunk. */
  static final int REPLY_BYTES = 768 * 1_024;

  /** The maximum number of parts or tasks in a request. */
  static final int MAX_ENTRIES = 1_000;

  static final PeerProtocol<Call, Answer> PROTOCOL =
      new PeerProtocol<>(
          BlockUsage.SERVICE,
          RecordCodec.<Call>of(
                  Read.class, Release.class, Reconcile.class, Measure.class, Recomputing.class)
              .withoutRoundTripCheck(),
          RecordCodec.<Answer>of(Data.class, Runs.class, Usage.class).withoutRoundTripCheck(),
          new PeerProtocol.Limits(Duration.ofSeconds(10), 10_000, 4 << 20, 64L << 20));

  private BlockProtocol() {}

  sealed interface Call {}

  /** Asks for the next chunks of parts. Answered with {@link Data}. */
  record Read(List<Position> parts) implements Call {}

  /** A part, and the index of the first chunk that is wanted. */
  record Position(BlockKey key, int chunk) {}

  /** Sent by the owner to delete the results of these tasks. Answered with empty {@link Runs}. */
  record Release(List<TaskId> runs) implements Call {}

  /** Asks the owner about the results of these tasks. Answered with those it no longer needs. */
  record Reconcile(List<TaskId> runs) implements Call {}

  /** Asks for the {@link Usage}. */
  record Measure() implements Call {}

  /** Has a worker record the event of a client. Answered with empty {@link Runs}. */
  record Recomputing(String text) implements Call {}

  sealed interface Answer {}

  /** The chunks of the first parts that were asked for, as many as fit into a reply. */
  record Data(List<Slice> parts) implements Answer {}

  /**
   * Consecutive chunks of a part; none if the node does not have it. They share one array, because
   * a record for each of them would cost more than its bytes.
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Slice(byte[] bytes, int[] lengths, boolean[] endsBlock) {

    /** Checks that the lengths cover the bytes. */
    Slice {
      if (lengths.length != endsBlock.length
          || Arrays.stream(lengths).anyMatch(length -> length < 1)
          || Arrays.stream(lengths).asLongStream().sum() != bytes.length) {
        throw new IllegalArgumentException("the lengths of the chunks do not match their bytes");
      }
    }

    static Slice of(List<BlockStore.Piece> pieces) {
      int[] lengths = pieces.stream().mapToInt(piece -> piece.bytes().size()).toArray();
      boolean[] endsBlock = new boolean[lengths.length];
      ByteBuffer all = ByteBuffer.allocate(Arrays.stream(lengths).sum());
      for (int i = 0; i < lengths.length; i++) {
        Payload bytes = pieces.get(i).bytes();
        all.put(bytes.array(), bytes.offset(), bytes.size());
        endsBlock[i] = pieces.get(i).endsBlock();
      }
      return new Slice(all.array(), lengths, endsBlock);
    }
  }

  record Runs(List<TaskId> runs) implements Answer {}

  record Usage(BlockUsage usage) implements Answer {}
}
