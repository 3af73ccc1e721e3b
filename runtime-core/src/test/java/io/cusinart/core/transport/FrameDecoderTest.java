package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NoLeaks.class)
final class FrameDecoderTest {

  private final EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(false));

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private static ByteBuf received(byte[] stream, int from, int to) {
    return PooledByteBufAllocator.DEFAULT
        .directBuffer(to - from)
        .writeBytes(stream, from, to - from);
  }

  private static byte[] concat(List<byte[]> frames) {
    var stream = new ByteArrayOutputStream();
    frames.forEach(stream::writeBytes);
    return stream.toByteArray();
  }

  private static byte[] takeBody(TransportFrame frame) {
    byte[] body = ByteBufUtil.getBytes(frame.body());
    frame.body().release();
    return body;
  }

  @Test
  void framesAfterAnIncompleteOneAreNotCopied() {
    byte[] frame = Peers.frame(FrameKind.MESSAGES, new byte[100]);
    byte[] stream = concat(List.of(frame, frame));
    channel.writeInbound(received(stream, 0, 50));
    ByteBuf rest = received(stream, 50, stream.length).retain();
    int last = rest.writerIndex() - 1;

    channel.writeInbound(rest);
    rest.setByte(last, 7).release();

    assertThat(takeBody(channel.readInbound())).containsOnly(0);
    assertThat(takeBody(channel.readInbound())).hasSize(100).endsWith(7);
  }

  @Test
  void partOfALargeMessageIsPassedOnWithoutACopy() {
    byte[] stream = Peers.frame(FrameKind.MORE, new byte[100]);
    ByteBuf first = received(stream, 0, FrameEncoder.HEADER_BYTES + 40).retain();
    ByteBuf rest = received(stream, FrameEncoder.HEADER_BYTES + 40, stream.length).retain();

    channel.writeInbound(first, rest);
    first.setByte(FrameEncoder.HEADER_BYTES, 6).release();
    rest.setByte(0, 7).release();

    assertThat(takeBody(channel.readInbound())).hasSize(40).startsWith(6);
    assertThat(takeBody(channel.readInbound())).hasSize(60).startsWith(7);
  }

  @Test
  void partsAndTheFramesBetweenThemAreDecodedFromReadsOfAnySize() {
    Random random = Peers.random("FrameDecoderTest parts");
    var sent = new ByteArrayOutputStream();
    var frames = new ArrayList<byte[]>();
    for (int i = 0; i < 300; i++) {
      byte[] part = new byte[1 + random.nextInt(200)];
      random.nextBytes(part);
      frames.add(Peers.frame(FrameKind.MORE, part));
      frames.add(Peers.frame(FrameKind.MESSAGES, (byte) 1, (byte) 2));
      sent.writeBytes(part);
    }
    byte[] stream = concat(frames);

    for (int from = 0; from < stream.length; ) {
      int to = Math.min(stream.length, from + 1 + random.nextInt(1 << random.nextInt(10)));
      channel.writeInbound(received(stream, from, to));
      from = to;
    }

    var parts = new ArrayList<byte[]>();
    var others = new ArrayList<byte[]>();
    for (TransportFrame frame; (frame = channel.readInbound()) != null; ) {
      (frame.kind() == FrameKind.MORE ? parts : others).add(takeBody(frame));
    }
    assertThat(parts).allSatisfy(part -> assertThat(part).isNotEmpty());
    assertThat(concat(parts)).isEqualTo(sent.toByteArray());
    assertThat(others).hasSize(300).containsOnly(new byte[] {1, 2});
  }

  @Test
  void bytesAfterACorruptFrameAreReleased() {
    byte[] corrupt = Peers.frame(FrameKind.MORE, new byte[100]);
    Arrays.fill(corrupt, FrameEncoder.HEADER_BYTES, corrupt.length, (byte) -1);
    corrupt[FrameEncoder.LENGTH_BYTES] |= (byte) (1 << FrameEncoder.COMPRESSION_SHIFT);
    byte[] stream = concat(List.of(corrupt, Peers.frame(FrameKind.PING)));
    channel.writeInbound(received(stream, 0, 50));
    ByteBuf rest = received(stream, 50, stream.length);

    assertThatThrownBy(() -> channel.writeInbound(rest)).hasCauseInstanceOf(ProtocolFailure.class);

    assertThat(rest.refCnt()).isZero();
    assertThat(channel.inboundMessages()).isEmpty();
  }

  @Test
  void largeFramesAreDecodedFromReadsOfAnySize() {
    Random random = Peers.random("FrameDecoderTest");
    var bodies = new ArrayList<byte[]>();
    for (int i = 0; i < 300; i++) {
      byte[] body = new byte[random.nextInt(random.nextBoolean() ? 10 : FrameEncoder.MAX_BODY)];
      random.nextBytes(body);
      bodies.add(body);
    }
    byte[] stream =
        concat(bodies.stream().map(body -> Peers.frame(FrameKind.MESSAGES, body)).toList());

    var decoded = new ArrayList<byte[]>();
    for (int from = 0; from < stream.length; ) {
      int to = Math.min(stream.length, from + 1 + random.nextInt(1 << random.nextInt(19)));
      channel.pipeline().fireChannelRead(received(stream, from, to));
      from = to;
      for (TransportFrame frame; (frame = channel.readInbound()) != null; ) {
        decoded.add(takeBody(frame));
      }
      if (random.nextBoolean()) {
        channel.pipeline().fireChannelReadComplete();
      }
    }

    assertThat(Arrays.deepEquals(decoded.toArray(), bodies.toArray())).isTrue();
  }
}
