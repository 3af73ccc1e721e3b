package io.cusinart.sharding.internal.protocol;

import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import org.jspecify.annotations.Nullable;

/**
 * Encodes reads: shard 1, then query 2 with wait 3, or file 4 with position 5 and length 6. A check
 * has its shard in 7 and the leaving member in 8.
 */
public final class ReadRequestCodec implements MessageCodec<ReadRequest> {

  /** Marks a check in field 1. */
  private static final int NO_SHARD = Integer.MAX_VALUE;

  @Override
  public int sizeOf(ReadRequest message) {
    return 32
        + switch (message) {
          case ReadRequest.Watch watch -> watch.query().length;
          case ReadRequest.Fetch fetch -> fetch.file().length();
          case ReadRequest.Check _ -> 0;
        };
  }

  @Override
  public void write(ReadRequest message, ProtobufWriter target) {
    var _ =
        switch (message) {
          case ReadRequest.Watch(int shard, byte[] query, long waitMillis) ->
              target.number(1, shard).nested(2, part -> part.bytes(1, query)).number(3, waitMillis);
          case ReadRequest.Fetch(int shard, String file, long position, int length) ->
              target.number(1, shard).text(4, file).number(5, position).number(6, length);
          case ReadRequest.Check(int shard, long leaving) ->
              target.number(1, NO_SHARD).text(4, "-").number(7, shard).fixed(8, leaving);
        };
  }

  @Override
  public @Nullable ReadRequest read(ProtobufReader source) {
    int shard = 0;
    byte[] query = null;
    long waitMillis = 0;
    String file = "";
    long position = 0;
    int length = 0;
    int checkedShard = 0;
    long leaving = 0;
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case 1 -> shard = source.smallNumber();
        case 2 -> query = ShardRequestCodec.readBytes(source.nested());
        case 3 -> waitMillis = source.number();
        case 4 -> file = source.text();
        case 5 -> position = source.number();
        case 6 -> length = source.smallNumber();
        case 7 -> checkedShard = source.smallNumber();
        case 8 -> leaving = source.fixed();
        default -> source.skip();
      }
    }
    if (shard == NO_SHARD) {
      return new ReadRequest.Check(checkedShard, leaving);
    }
    if (query != null) {
      return new ReadRequest.Watch(shard, query, waitMillis);
    }
    return file.isEmpty() ? null : new ReadRequest.Fetch(shard, file, position, length);
  }

  @Override
  public boolean keepsOrder(ReadRequest message) {
    return false;
  }
}
