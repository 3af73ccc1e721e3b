package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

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

final class LocationMessageTest {
  private static final MessageCodec<LocationMessage> CODEC = LocationMessage.PROTOCOL.replies();
  private static final List<LocationMessage> MESSAGES =
      List.of(
          new LocationMessage.Locate("id"),
          new LocationMessage.Located("a", 7, 2),
          new LocationMessage.Ended());

  private static byte[] encode(LocationMessage message) {
    ByteBuf target = Unpooled.buffer();
    CODEC.write(message, new ProtobufWriter(target));
    return ByteBufUtil.getBytes(target);
  }

  @Test
  void messagesAreReadAsTheyWereWritten() {
    for (LocationMessage message : MESSAGES) {
      assertThat(CODEC.read(new ProtobufReader(encode(message)))).isEqualTo(message);
    }
  }

  @Test
  void malformedMessagesAreProtocolFailures() throws InterruptedException {
    Fuzz.of(
            "location messages",
            MESSAGES.stream().map(LocationMessageTest::encode),
            ProtocolFailure.class,
            input -> CODEC.read(new ProtobufReader(input)))
        .quickly();
  }
}
