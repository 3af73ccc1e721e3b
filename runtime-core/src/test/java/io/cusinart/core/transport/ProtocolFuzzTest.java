package io.cusinart.core.transport;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.transport.Peers.RecordingListener;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Feeds random bytes with a printed seed to each decoder: only {@link ProtocolFailure} may be
 * thrown.
 */
@ExtendWith(NoLeaks.class)
@Tag("slow")
final class ProtocolFuzzTest {

  private static final int CASES = TestSeed.count(100_000);

  private static byte[] bytes(Random random, int most) {
    byte[] bytes = new byte[random.nextInt(most + 1)];
    if (random.nextBoolean()) {
      random.nextBytes(bytes);
    }
    return bytes;
  }

  /** Encodes a frame with a random kind and compression. */
  private static byte[] frame(Random random, byte[] body) {
    var strategies = CompressionStrategy.values();
    var frames = new FrameEncoder(strategies[random.nextInt(strategies.length)], 10);
    var kinds = FrameKind.values();
    ByteBuf frame =
        FrameEncoder.begin(ByteBufAllocator.DEFAULT, kinds[random.nextInt(kinds.length)], 16)
            .writeBytes(body);
    ByteBuf whole = frames.end(ByteBufAllocator.DEFAULT, frame);
    byte[] bytes = ByteBufUtil.getBytes(whole);
    whole.release();
    return bytes;
  }

  private static byte[] mutated(Random random, byte[] bytes) {
    byte[] changed = bytes.clone();
    for (int count = random.nextInt(3); count > 0 && changed.length > 0; count--) {
      changed[random.nextInt(changed.length)] = (byte) random.nextInt();
    }
    return changed;
  }

  /** Decodes the stream in parts that end at these positions; returns null if it was rejected. */
  static @Nullable List<String> decode(byte[] stream, List<Integer> ends) {
    var channel = new EmbeddedChannel(new FrameDecoder(false));
    var read = new ArrayList<String>();
    try {
      int start = 0;
      for (int end : ends) {
        channel.writeInbound(
            ByteBufAllocator.DEFAULT.directBuffer().writeBytes(stream, start, end - start));
        start = end;
        for (TransportFrame frame; (frame = channel.readInbound()) != null; ) {
          read.add(frame.kind() + ByteBufUtil.hexDump(frame.body()));
          assertThat(frame.body().readableBytes()).isLessThanOrEqualTo(FrameEncoder.MAX_BODY);
          frame.body().release();
        }
      }
      return read;
    } catch (DecoderException refused) {
      assertThat(refused).hasCauseInstanceOf(ProtocolFailure.class);
      return null;
    } finally {
      channel.finish();
      for (TransportFrame frame; (frame = channel.readInbound()) != null; ) {
        frame.body().release();
      }
    }
  }

  @Test
  void framesAreDecodedHoweverTheirBytesAreSplit() {
    var random = Peers.random("ProtocolFuzzTest splits");
    for (int i = 0; i < 100; i++) {
      byte[] both =
          ByteBufUtil.getBytes(
              Unpooled.wrappedBuffer(
                  frame(random, bytes(random, 40)), frame(random, bytes(random, 40))));
      var whole = decode(both, List.of(both.length));

      assertThat(whole).hasSize(2);
      for (int split = 0; split <= both.length; split++) {
        assertThat(joinParts(decode(both, List.of(split, both.length))))
            .isEqualTo(joinParts(whole));
      }
    }
  }

  /** Concatenates successive parts of a large message, as their receiver does. */
  private static List<String> joinParts(@Nullable List<String> frames) {
    String more = FrameKind.MORE.name();
    var joined = new ArrayList<String>();
    for (String frame : requireNonNull(frames, "the frames were refused")) {
      boolean continues =
          frame.startsWith(more) && !joined.isEmpty() && joined.getLast().startsWith(more);
      joined.add(continues ? joined.removeLast() + frame.substring(more.length()) : frame);
    }
    return joined;
  }

  @Test
  void corruptCompressedBodiesAreRejected() {
    var random = Peers.random("ProtocolFuzzTest bodies");
    ByteBuf body = Unpooled.directBuffer(1_024);
    ByteBuf target = Unpooled.directBuffer(2_048);
    for (int i = 0; i < CASES; i++) {
      var strategy = random.nextBoolean() ? CompressionStrategy.LZ4 : CompressionStrategy.ZSTD;
      byte[] original = bytes(random, 200);
      body.clear();
      ByteBuf source = Unpooled.directBuffer().writeBytes(original);
      strategy.append(source, body);
      source.release();
      byte[] packed = mutated(random, ByteBufUtil.getBytes(body));
      body.clear().writeBytes(packed);
      ByteBuf room = target.clear().slice(0, original.length + random.nextInt(3)).writerIndex(0);
      try {
        strategy.restore(body, room);
        assertThat(room.isWritable()).isFalse();
      } catch (ProtocolFailure refused) {
        assertThat(refused.getMessage()).doesNotContain("\n");
      }
    }
    body.release();
    target.release();
  }

  @Test
  void largeMessageAcceptsNoMoreBytesThanAnnounced() {
    var random = Peers.random("ProtocolFuzzTest large");
    for (int i = 0; i < CASES; i++) {
      int length = random.nextInt(2_000);
      var message = new MessageAssembler(length);
      int sent = 0;
      boolean whole = false;
      try {
        while (!whole) {
          int part = random.nextInt(10) == 0 ? random.nextInt(2_100) : 1 + random.nextInt(300);
          whole = message.add(Unpooled.wrappedBuffer(new byte[part]));
          sent += part;
          assertThat(message.capacity()).isLessThanOrEqualTo(Math.max(32 * sent, 1));
        }
        assertThat(message.toReader().rest().length).isEqualTo(length).isEqualTo(sent);
      } catch (ProtocolFailure refused) {
        assertThat(sent).isLessThanOrEqualTo(length);
      }
    }
  }

  /** Turns red (a second fault on close) when FrameDecoder continues after a fault. */
  @Test
  void malformedFrameIsReportedOnce() {
    var faults = new ArrayList<Throwable>();
    var channel =
        new EmbeddedChannel(
            new FrameDecoder(false),
            new ChannelInboundHandlerAdapter() {
              @Override
              public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
                faults.add(fault);
              }
            });
    channel.writeInbound(channel.alloc().directBuffer().writeInt(-1).writeByte(1));
    channel.finish();

    assertThat(faults).hasSize(1);
  }

  /** Turns red when a connection closes for any other reason than a ProtocolFailure. */
  @Test
  void connectionReadsOrRejectsRandomFrames() {
    var random = Peers.random("ProtocolFuzzTest connections");
    for (int i = 0; i < CASES / 20; i++) {
      var owner = new AcceptingOwner();
      var channel =
          new EmbeddedChannel(new FrameDecoder(true), new Connection(owner, Peers.pool(), null));
      feed(random, channel);
      var _ = channel.close();
      channel.finishAndReleaseAll();
      for (RecordingListener each : owner.listeners) {
        assertThat(each.closed)
            .isCompletedWithValueMatching(reason ->
                !reason.detail().contains("Exception") && !reason.detail().equals("null"));
      }
    }
  }

  private static void feed(Random random, EmbeddedChannel channel) {
    ByteBuf in = channel.alloc().directBuffer().writeInt(FrameDecoder.PREFACE);
    in.writeBytes(Peers.frame(FrameKind.OPEN, (byte) 7));
    for (int count = 1 + random.nextInt(6); count > 0; count--) {
      in.writeBytes(mutated(random, frame(random, body(random))));
    }
    channel.writeInbound(in);
    channel.runPendingTasks();
    for (ByteBuf out; (out = channel.readOutbound()) != null; ) {
      out.release();
    }
  }

  /** Returns a random body that resembles messages or the start of a large message. */
  private static byte[] body(Random random) {
    ByteBuf body = Unpooled.buffer();
    for (int count = random.nextInt(4); count > 0; count--) {
      byte[] message = bytes(random, 20);
      body.writeInt(1 + message.length).writeByte(random.nextInt(4)).writeBytes(message);
    }
    body.writeBytes(random.nextInt(3) == 0 ? "tail".getBytes(StandardCharsets.UTF_8) : new byte[0]);
    return ByteBufUtil.getBytes(body);
  }
}
