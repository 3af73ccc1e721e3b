package io.cusinart.core.internal.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskId;
import io.cusinart.core.Fuzz;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockProtocolTest {
  private static final TaskId RUN = new TaskId(7, 42);

  @Test
  void malformedRequestsAreRefused() throws InterruptedException {
    fuzz(
        "block requests",
        BlockProtocol.PROTOCOL.requests(),
        List.of(
            new BlockProtocol.Read(List.of(new BlockProtocol.Position(new BlockKey(RUN, 1, 3), 2))),
            new BlockProtocol.Release(List.of(RUN)),
            new BlockProtocol.Reconcile(List.of(RUN, RUN)),
            new BlockProtocol.Measure(),
            new BlockProtocol.Recomputing("lost with node-2")));
  }

  @Test
  void malformedRepliesAreRefused() throws InterruptedException {
    var slice =
        new BlockProtocol.Slice(
            new byte[] {1, 2, 3}, new int[] {2, 1}, new boolean[] {false, true});
    fuzz(
        "block replies",
        BlockProtocol.PROTOCOL.replies(),
        List.of(
            new BlockProtocol.Data(List.of(slice)),
            new BlockProtocol.Runs(List.of(RUN)),
            new BlockProtocol.Usage(new BlockUsage("node-1", 1, 2, 3, 4))));
  }

  private static <M> void fuzz(String name, MessageCodec<M> codec, List<M> messages)
      throws InterruptedException {
    // The codecs of this protocol do not check the round trip themselves.
    for (M message : messages) {
      assertThat(codec.read(new ProtobufReader(encode(codec, message))))
          .usingRecursiveComparison()
          .isEqualTo(message);
    }
    Fuzz.of(
            name,
            messages.stream().map(message -> encode(codec, message)),
            ProtocolFailure.class,
            input -> codec.read(new ProtobufReader(input)))
        .quickly();
  }

  private static <M> byte[] encode(MessageCodec<M> codec, M message) {
    ByteBuf buffer = Unpooled.buffer();
    try {
      codec.write(message, new ProtobufWriter(buffer));
      return ByteBufUtil.getBytes(buffer);
    } finally {
      buffer.release();
    }
  }
}
