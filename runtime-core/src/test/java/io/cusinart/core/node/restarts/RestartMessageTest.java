package io.cusinart.core.node.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtocolFailure;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RestartMessageTest {

  private static final List<RestartHistory.Entry> HISTORY =
      List.of(new RestartHistory.Entry("a", 3, 4));

  private static <M> void assertReadsAndSurvivesFuzzing(
      MessageCodec<M> codec, String hex, M message) throws InterruptedException {
    byte[] bytes = HexFormat.of().parseHex(hex);
    assertThat(codec.read(new ProtobufReader(bytes))).isEqualTo(message);
    Fuzz.of(
            "restart messages",
            Stream.of(bytes),
            ProtocolFailure.class,
            input -> codec.read(new ProtobufReader(input)))
        .quickly();
  }

  @Test
  void messagesKeepTheirBytes() throws InterruptedException {
    assertReadsAndSurvivesFuzzing(
        RestartMessage.PROTOCOL.requests(),
        "08011236bf65726f756e640167776f726b6572730267686973746f727981bf66776f726b65726161666d696c6c6973036673657269657304ffff",
        new RestartMessage.Claim(1, 2, HISTORY));
    assertReadsAndSurvivesFuzzing(
        RestartMessage.PROTOCOL.requests(),
        "08021209bf65726f756e6401ff",
        new RestartMessage.Release(1));
    assertReadsAndSurvivesFuzzing(
        RestartMessage.PROTOCOL.replies(),
        "0801122fbf677265667573616c6067686973746f727981bf66776f726b65726161666d696c6c6973036673657269657304ffff",
        new RestartMessage.Verdict("", HISTORY));
  }
}
