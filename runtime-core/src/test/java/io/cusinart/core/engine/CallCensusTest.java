package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.internal.spawned.UnansweredCalls;
import io.cusinart.core.internal.spawned.UnansweredCalls.Group;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CallCensusTest {
  private static final MessageCodec<UnansweredCalls> CODEC = CallCensus.PROTOCOL.replies();

  private final UnansweredCalls calls =
      UnansweredCalls.sum(
          "client",
          Stream.of(
              new Group("a", "Cart", 2), new Group("b", "Cart", 0), new Group("a", "Cart", 3)));

  @Test
  void theCallsOfEqualActorsOnAWorkerAreAddedUp() {
    assertThat(calls.groups()).containsExactly(new Group("a", "Cart", 5));
  }

  @Test
  void malformedRepliesAreProtocolFailures() throws InterruptedException {
    ByteBuf encoded = Unpooled.buffer();
    CODEC.write(calls, new ProtobufWriter(encoded));

    Fuzz.of(
            "unanswered calls",
            Stream.of(ByteBufUtil.getBytes(encoded)),
            ProtocolFailure.class,
            input -> CODEC.read(new ProtobufReader(input)))
        .quickly();
  }
}
