package io.cusinart.core.transport.resumption;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskId;
import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

/** The bytes of envelopes and of the ids of sessions. */
final class SessionCodecTest {

  private static final Request CANCEL =
      new Request.Cancel(new AttemptKey(new TaskId(-2, 300), 3, 5));

  private final SessionCodec<Request, Request> codec =
      new SessionCodec<>(RequestCodec.INSTANCE, RequestCodec.INSTANCE);
  private final Golden golden = Golden.of("envelopes.txt");
  private final byte[] plain = Golden.of("requests.txt").first("Cancel");

  private byte[] bytesOf(Envelope<Request> envelope) {
    ByteBuf target = Unpooled.buffer();
    codec.write(envelope, target);
    return ByteBufUtil.getBytes(target);
  }

  private void check(String name, Envelope<Request> envelope) {
    golden.check(
        name,
        bytesOf(envelope),
        bytes -> assertThat(codec.read(new ProtobufReader(bytes))).isEqualTo(envelope));
  }

  @Test
  void envelopesAndIdsHaveTheirGoldenBytes() {
    check("Data", new Envelope.Data<>(7, plain.length, CANCEL));
    check("Ack", new Envelope.Ack<>(300, 2));
    check("Ack/abandoned", new Envelope.Ack<>(0, 2));
    var id = new SessionId(-2, 9);
    golden.check(
        "SessionId",
        id.toBytes(),
        bytes -> assertThat(SessionId.read(Unpooled.wrappedBuffer(bytes))).contains(id));
  }

  @Test
  void messageWithoutANumberHasItsPlainBytes() {
    var envelope = new Envelope.Data<>(0, plain.length, CANCEL);

    assertThat(bytesOf(envelope)).isEqualTo(plain);
    assertThat(codec.read(new ProtobufReader(plain))).isEqualTo(envelope);
  }

  @Test
  void arbitraryBytesAreReadOrRejected() throws Exception {
    Fuzz.of(
            "tasks",
            ProtocolFailure.class,
            input -> {
              var _ = SessionId.read(Unpooled.wrappedBuffer(input));
              var _ = codec.read(new ProtobufReader(input));
            })
        .with(golden.lines().stream().map(Golden.Line::bytes))
        .quickly();
  }
}
