package io.cusinart.state.replica;

import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.PeerProtocol.Limits;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.state.crdt.EncodedValue;
import io.netty.buffer.ByteBufUtil;
import java.time.Duration;

/**
 * The protocol between replicas: requests and replies with fields in protobuf's encoding.
 * Stateless.
 */
final class PeerWire {

  /**
   * Size limit of a message: many times that of the values in a bucket, to leave room for a long
   * causal context.
   */
  static final int MOST = 4 << 20;

  /** The size from which deltas or a bucket are sent in several messages. */
  static final int PART_BYTES = MOST / 4;

  /** Enough for a node that has just started and fetches all buckets. */
  private static final long MAX_QUEUED_BYTES = 64L << 20;

  static final PeerProtocol<PeerRequest, ReplicaReply> PROTOCOL =
      new PeerProtocol<>(
          "state",
          PeerRequestCodec.INSTANCE,
          ReplyCodec.INSTANCE,
          new Limits(Duration.ofSeconds(2), 10_000, MOST, MAX_QUEUED_BYTES));

  private PeerWire() {}

  private enum ReplyCodec implements MessageCodec<ReplicaReply> {
    INSTANCE;

    private static final int REFUSAL = 1;
    private static final int BUCKET = 2;
    private static final int EMPTY = 3;
    private static final int DIGESTS = 4;
    private static final int NUMBER = 5;
    private static final int PARTIAL = 6;
    private static final int SPREAD = 7;
    private static final int STARTING = 8;
    private static final int SOURCES = 9;

    @Override
    public int sizeOf(ReplicaReply reply) {
      return ByteBufUtil.utf8Bytes(reply.refusal())
          + reply.bucket().size()
          + reply.listed().empty().size()
          + reply.listed().digests().size();
    }

    @Override
    public boolean keepsOrder(ReplicaReply reply) {
      return false;
    }

    @Override
    public void write(ReplicaReply reply, ProtobufWriter target) {
      target
          .text(REFUSAL, reply.refusal())
          .bytes(BUCKET, reply.bucket().array())
          .bytes(EMPTY, reply.listed().empty().array())
          .bytes(DIGESTS, reply.listed().digests().array())
          .number(NUMBER, reply.number())
          .flag(PARTIAL, reply.partial())
          .flag(SPREAD, reply.spread())
          .flag(STARTING, reply.starting())
          .bytes(SOURCES, reply.sources().toBytes());
    }

    @Override
    public ReplicaReply read(ProtobufReader source) {
      String refusal = "";
      byte[] bucket = {};
      byte[] empty = {};
      byte[] digests = {};
      long number = 0;
      boolean partial = false;
      boolean spread = false;
      boolean starting = false;
      StateToken sources = StateToken.NONE;
      for (int field; (field = source.next()) != 0; ) {
        switch (field) {
          case REFUSAL -> refusal = source.text();
          case BUCKET -> bucket = source.bytes();
          case EMPTY -> empty = source.bytes();
          case DIGESTS -> digests = source.bytes();
          case NUMBER -> number = source.number();
          case PARTIAL -> partial = source.flag();
          case SPREAD -> spread = source.flag();
          case STARTING -> starting = source.flag();
          case SOURCES -> sources = StateToken.fromBytes(source.bytes());
          default -> source.skip();
        }
      }
      return new ReplicaReply(
          refusal,
          new EncodedValue(bucket),
          new ReplicaReply.Listing(new EncodedValue(empty), new EncodedValue(digests)),
          number,
          partial,
          spread,
          starting,
          sources);
    }
  }
}
