package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HealingRequestTest {

  private static <M> void assertGoldenAndFuzz(MessageCodec<M> codec, M message, String golden)
      throws InterruptedException {
    ByteBuf target = Unpooled.buffer();
    codec.write(message, new ProtobufWriter(target));
    byte[] bytes = ByteBufUtil.getBytes(target);

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(golden);
    assertThat(codec.read(new ProtobufReader(bytes))).isEqualTo(message);
    Fuzz.of(
            "healing messages",
            Stream.of(bytes),
            ProtocolFailure.class,
            input -> codec.read(new ProtobufReader(input)))
        .quickly();
  }

  @Test
  void requestForLongTasksKeepsItsBytes() throws InterruptedException {
    assertGoldenAndFuzz(
        HealingRequest.PROTOCOL.requests(), new HealingRequest.CountLongTasks(), "08091202bfff");
  }

  @Test
  void numberOfLongTasksKeepsItsBytes() throws InterruptedException {
    assertGoldenAndFuzz(
        HealingRequest.PROTOCOL.replies(),
        new HealingRequest.LongTasks(2),
        "08031209bf65636f756e7402ff");
  }
}
