package io.cusinart.sharding.internal.protocol;

import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import org.jspecify.annotations.Nullable;

/** Encodes replies: kind 1, then a number 2 or the reply of the state machine 3, and a term 4. */
public final class ShardReplyCodec implements MessageCodec<ShardReply> {

  private static final int RESULT = 1;
  private static final int SESSION_OPENED = 2;
  private static final int NOT_LEADER = 3;
  private static final int UNKNOWN = 4;
  private static final int SESSION_ENDED = 5;
  private static final int BUSY = 6;

  @Override
  public int sizeOf(ShardReply message) {
    return message instanceof ShardReply.Result(byte[] data) ? 16 + data.length : 16;
  }

  @Override
  public void write(ShardReply message, ProtobufWriter target) {
    var _ =
        switch (message) {
          case ShardReply.Result(byte[] data) -> target.number(1, RESULT).bytes(3, data);
          case ShardReply.SessionOpened(long session) ->
              target.number(1, SESSION_OPENED).fixed(2, session);
          case ShardReply.NotLeader(long leader, long term) ->
              target.number(1, NOT_LEADER).fixed(2, leader).number(4, term);
          case ShardReply.Unknown _ -> target.number(1, UNKNOWN);
          case ShardReply.SessionEnded _ -> target.number(1, SESSION_ENDED);
          case ShardReply.Busy _ -> target.number(1, BUSY);
        };
  }

  @Override
  public @Nullable ShardReply read(ProtobufReader source) {
    int kind = 0;
    long number = 0;
    long term = 0;
    byte[] data = {};
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case 1 -> kind = source.smallNumber();
        case 2 -> number = source.fixed();
        case 3 -> data = source.bytes();
        case 4 -> term = source.number();
        default -> source.skip();
      }
    }
    return switch (kind) {
      case RESULT -> new ShardReply.Result(data);
      case SESSION_OPENED -> new ShardReply.SessionOpened(number);
      case NOT_LEADER -> new ShardReply.NotLeader(number, term);
      case UNKNOWN -> ShardReply.Unknown.INSTANCE;
      case SESSION_ENDED -> ShardReply.SessionEnded.INSTANCE;
      case BUSY -> ShardReply.Busy.INSTANCE;
      default -> null;
    };
  }
}
