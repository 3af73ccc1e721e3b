package io.cusinart.core.node.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.services.RecordCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProgramMessageTest {
  private static final MessageCodec<ProgramMessage> CODEC = ProgramMessage.PROTOCOL.requests();
  private static final ProgramMessage WARNING = new ProgramMessage.Warning("k", "t");
  private static final String GOLDEN = "08021210bf646b696e64616b64746578746174ff";

  private static byte[] encode(ProgramMessage message) {
    ByteBuf target = Unpooled.buffer();
    CODEC.write(message, new ProtobufWriter(target));
    return ByteBufUtil.getBytes(target);
  }

  @Test
  void warningHasItsGoldenBytesWhichANodeWithoutItsTypeIgnores() {
    byte[] bytes = encode(WARNING);

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(GOLDEN);
    assertThat(CODEC.read(new ProtobufReader(bytes))).isEqualTo(WARNING);
    assertThat(RecordCodec.of(ProgramMessage.class).read(new ProtobufReader(bytes))).isNull();
  }

  @Test
  void malformedMessagesAreProtocolFailures() throws InterruptedException {
    Fuzz.of(
            "program messages",
            Stream.of(encode(WARNING), encode(new ProgramMessage.Ended())),
            ProtocolFailure.class,
            input -> CODEC.read(new ProtobufReader(input)))
        .quickly();
  }
}
