package io.cusinart.core.submission.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FailureProtocolTest {

  private static final List<AvoidanceReason> REASONS =
      List.of(
          new AvoidanceReason("client-1", "Read", AvoidanceReason.FAILS, "java.io.IOException"));

  @Test
  void messagesKeepTheirBytesAndMalformedOnesAreRefused() throws InterruptedException {
    check(FailureReporter.PROTOCOL.requests(), new FailureReporter.Avoiding(REASONS));
    check(FailureReporter.PROTOCOL.requests(), new FailureReporter.Describe());
    check(FailureReporter.PROTOCOL.replies(), new WorkerFailures("node-2", 3, REASONS));
  }

  private static <M> void check(MessageCodec<M> codec, M message) throws InterruptedException {
    String name = message.getClass().getSimpleName();
    ByteBuf buffer = Unpooled.buffer();
    codec.write(message, new ProtobufWriter(buffer));
    byte[] bytes = ByteBufUtil.getBytes(buffer);
    buffer.release();

    Golden.of("failures.txt")
        .check(
            name,
            bytes,
            form -> assertThat(codec.read(new ProtobufReader(form))).isEqualTo(message));
    Fuzz.of(
            name,
            Stream.of(bytes),
            ProtocolFailure.class,
            input -> codec.read(new ProtobufReader(input)))
        .quickly();
  }
}
