package io.cusinart.sharding.internal.protocol;

import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.sharding.internal.storage.CommandBatch.Command;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.RaftMessage.AppendEntries;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes requests: shard 1, then one of message 2, command 3 with session 4, number 5 and lowest
 * open number 6, or query 7. A message has the time of the group in 8 and the idle flag in 9.
 * Combined heartbeats consist only of nested requests in 10.
 */
public final class ShardRequestCodec implements MessageCodec<ShardRequest> {

  @Override
  public int sizeOf(ShardRequest message) {
    return switch (message) {
      case ShardRequest.Raft raft -> 16 + RaftMessageCodec.sizeOf(raft.message());
      case ShardRequest.Heartbeats(var messages) -> messages.stream().mapToInt(this::sizeOf).sum();
      case ShardRequest.Execute(int _, Command command) -> 16 + command.sizeBytes();
      case ShardRequest.Query(int _, byte[] query) -> 16 + query.length;
    };
  }

  @Override
  public void write(ShardRequest message, ProtobufWriter target) {
    switch (message) {
      case ShardRequest.Raft(int shard, RaftMessage inner, long timeMillis, boolean idle) -> {
        var _ =
            target
                .number(1, shard)
                .nested(2, part -> RaftMessageCodec.write(inner, part))
                .number(8, timeMillis)
                .flag(9, idle);
      }
      case ShardRequest.Heartbeats(var messages) -> {
        for (ShardRequest.Raft each : messages) {
          var _ = target.nested(10, part -> write(each, part));
        }
      }
      case ShardRequest.Execute(int shard, Command command) -> {
        var _ =
            target
                .number(1, shard)
                .nested(3, part -> part.bytes(1, command.data()))
                .fixed(4, command.session())
                .number(5, command.number())
                .number(6, command.lowestOpen());
      }
      case ShardRequest.Query(int shard, byte[] query) -> {
        var _ = target.number(1, shard).nested(7, part -> part.bytes(1, query));
      }
    }
  }

  @Override
  public @Nullable ShardRequest read(ProtobufReader source) {
    return read(source, false);
  }

  private static @Nullable ShardRequest read(ProtobufReader source, boolean nested) {
    int shard = 0;
    RaftMessage message = null;
    byte[] command = null;
    byte[] query = null;
    long session = 0;
    long number = 0;
    long lowestOpen = 0;
    long timeMillis = 0;
    boolean idle = false;
    List<ShardRequest.Raft> heartbeats = null;
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case 1 -> shard = source.smallNumber();
        case 2 -> message = RaftMessageCodec.read(source.nested());
        case 3 -> command = readBytes(source.nested());
        case 4 -> session = source.fixed();
        case 5 -> number = source.number();
        case 6 -> lowestOpen = source.number();
        case 7 -> query = readBytes(source.nested());
        case 8 -> timeMillis = source.number();
        case 9 -> idle = source.flag();
        case 10 -> {
          if (nested) {
            throw new ProtocolFailure("combined heartbeats inside combined heartbeats");
          } else if (read(source.nested(), true) instanceof ShardRequest.Raft each) {
            heartbeats = heartbeats == null ? new ArrayList<>() : heartbeats;
            heartbeats.add(each);
          }
        }
        default -> source.skip();
      }
    }
    if (message != null) {
      return new ShardRequest.Raft(shard, message, timeMillis, idle);
    } else if (heartbeats != null) {
      return new ShardRequest.Heartbeats(List.copyOf(heartbeats));
    } else if (command != null) {
      return new ShardRequest.Execute(shard, new Command(session, number, lowestOpen, command));
    }
    return query == null ? null : new ShardRequest.Query(shard, query);
  }

  /** Reads bytes that are wrapped in a message, since empty ones would be left out otherwise. */
  static byte[] readBytes(ProtobufReader source) {
    byte[] bytes = {};
    for (int field; (field = source.next()) != 0; ) {
      if (field == 1) {
        bytes = source.bytes();
      } else {
        source.skip();
      }
    }
    return bytes;
  }

  /** Lets heartbeats and votes overtake entries: Raft needs no order. */
  @Override
  public boolean keepsOrder(ShardRequest message) {
    return message instanceof ShardRequest.Raft(int _, AppendEntries append, long _, boolean _)
        && !append.entries().isEmpty();
  }
}
