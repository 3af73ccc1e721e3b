package io.cusinart.state.replica;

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

  /** Enough for a node that has just started and fetches all buckets. */
  private static final long MAX_QUEUED_BYTES = 64L << 20;

  static final PeerProtocol<ReplicaRequest, ReplicaReply> PROTOCOL =
      new PeerProtocol<>(
          "state",
          RequestCodec.INSTANCE,
          ReplyCodec.INSTANCE,
          new Limits(Duration.ofSeconds(2), 10_000, MOST, MAX_QUEUED_BYTES));

  private PeerWire() {}

  private enum RequestCodec implements MessageCodec<ReplicaRequest> {
    INSTANCE;

    private static final int ORDINAL = 1;
    private static final int NEWS = 2;
    private static final int LISTS_EMPTY = 3;

    @Override
    public int sizeOf(ReplicaRequest request) {
      return request.news().size();
    }

    @Override
    public boolean keepsOrder(ReplicaRequest request) {
      return false;
    }

    @Override
    public void write(ReplicaRequest request, ProtobufWriter target) {
      target
          .number(ORDINAL, request.ordinal())
          .bytes(NEWS, request.news().array())
          .flag(LISTS_EMPTY, request.listsEmpty());
    }

    @Override
    public ReplicaRequest read(ProtobufReader source) {
      int ordinal = 0;
      byte[] news = {};
      boolean listsEmpty = false;
      for (int field; (field = source.next()) != 0; ) {
        switch (field) {
          case ORDINAL -> ordinal = source.smallNumber();
          case NEWS -> news = source.bytes();
          case LISTS_EMPTY -> listsEmpty = source.flag();
          default -> source.skip();
        }
      }
      return new ReplicaRequest(ordinal, new EncodedValue(news), listsEmpty);
    }
  }

  private enum ReplyCodec implements MessageCodec<ReplicaReply> {
    INSTANCE;

    private static final int REFUSAL = 1;
    private static final int BUCKET = 2;
    private static final int EMPTY = 3;

    @Override
    public int sizeOf(ReplicaReply reply) {
      return ByteBufUtil.utf8Bytes(reply.refusal()) + reply.bucket().size() + reply.empty().size();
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
          .bytes(EMPTY, reply.empty().array());
    }

    @Override
    public ReplicaReply read(ProtobufReader source) {
      String refusal = "";
      byte[] bucket = {};
      byte[] empty = {};
      for (int field; (field = source.next()) != 0; ) {
        switch (field) {
          case REFUSAL -> refusal = source.text();
          case BUCKET -> bucket = source.bytes();
          case EMPTY -> empty = source.bytes();
          default -> source.skip();
        }
      }
      return new ReplicaReply(refusal, new EncodedValue(bucket), new EncodedValue(empty));
    }
  }
}
