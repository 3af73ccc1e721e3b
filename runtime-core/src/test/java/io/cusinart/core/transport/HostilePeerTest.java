package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.MAGIC;
import static io.cusinart.core.transport.Peers.MIB;
import static io.cusinart.core.transport.Peers.frame;
import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.transport.Peers.RawPeer;
import io.cusinart.core.transport.Peers.RecordingListener;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node closes the connection of a peer that violates the protocol, and keeps working. */
@ExtendWith(NoLeaks.class)
@Tag("slow")
final class HostilePeerTest {

  private final List<RecordingListener> accepted = new CopyOnWriteArrayList<>();
  private StreamManager node = Peers.start(Peers.pool());

  @BeforeEach
  void registerHandler() {
    node.registerHandler(
        MAGIC,
        (stream, opening) -> {
          accepted.add(new RecordingListener());
          return Peers.channel(stream, accepted.getLast());
        });
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void assertNodeWorks() {
    try (var client = Peers.start(Peers.pool())) {
      var channel = resultOf(Peers.open(client, node.address(), new RecordingListener()));
      assertThat(resultOf(channel.request(new byte[] {9}, java.time.Duration.ofSeconds(9))))
          .containsExactly(9);
    }
    await().until(() -> node.connectionCount() == 0);
  }

  private void assertClosedWith(byte[] bytes, String why) throws IOException {
    try (var raw = RawPeer.opened(node.address())) {
      raw.write(bytes);
      raw.expectEnd();
    }
    assertThat(resultOf(accepted.getLast().closed))
        .isEqualTo(new CloseReason(CloseReason.Kind.BROKEN, why));
    assertNodeWorks();
  }

  private static byte[] join(Object... parts) {
    var whole = Unpooled.buffer();
    for (Object part : parts) {
      var _ =
          switch (part) {
            case Integer number -> whole.writeInt(number);
            case Byte one -> whole.writeByte(one);
            default -> whole.writeBytes((byte[]) part);
          };
    }
    byte[] bytes = new byte[whole.readableBytes()];
    whole.readBytes(bytes);
    return bytes;
  }

  @Test
  void clientOfAnotherProtocolIsDisconnected() throws Exception {
    try (var raw = new RawPeer(new Socket(node.address().getAddress(), node.address().getPort()))) {
      raw.write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      raw.expectEnd();
    }
    assertNodeWorks();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          00000000 10 | a frame of 0 bytes; 1 to 131073 are allowed
          00020002 10 | a frame of 131074 bytes; 1 to 131073 are allowed
          7fffffff 10 | a frame of 2147483647 bytes; 1 to 131073 are allowed
          ffffffff 10 | a frame of 4294967295 bytes; 1 to 131073 are allowed
          00000001 00 | a frame of kind 0, which this version does not know
          00000001 3f | a frame of kind 63, which this version does not know
          00000005 d0 00000001 | compression 3, which this version does not know
          00000003 50 0000 | a compressed frame without its length
          00000005 50 00020001 | a compressed frame that would be 131073 bytes; 131072 are allowed
          00000005 90 ffffffff | a compressed frame that would be 4294967295 bytes; 131072 are allowed
          00000001 02 | a stream accepted that was not asked for
          00000001 03 | a stream refused that was not asked for
          00000002 01 31 | a stream opened where none is allowed
          00000001 12 | a part of a large message that was not started
          00000003 11 0000 | a large message started where none is allowed
          00000005 11 7fffffff | a message of 2147483647 bytes; at most 67174400 are allowed
          00000005 11 00000064 | a part of 0 bytes where 100 are missing
          00000007 11 00000001 0000 | a part of 2 bytes where 1 are missing
          00000003 10 0000 | a message without its length
          00000006 10 00000002 00 | a message of 2 bytes where 1 remain
          00000005 10 00000000 | 1 bytes are needed where 0 remain
          """)
  void malformedFrameClosesOnlyItsOwnConnection(String hex, String why) throws IOException {
    assertClosedWith(io.netty.buffer.ByteBufUtil.decodeHexDump(hex.replace(" ", "")), why);
  }

  private static byte[] packed(CompressionStrategy strategy, byte[] original) {
    var body = Unpooled.directBuffer().writeBytes(original);
    var target = Unpooled.directBuffer();
    strategy.append(body, target);
    byte[] packed = new byte[target.readableBytes()];
    target.readBytes(packed);
    body.release();
    target.release();
    return packed;
  }

  @ParameterizedTest
  @CsvSource({"LZ4", "ZSTD"})
  void compressedFramesWithAWrongLengthAreRejected(CompressionStrategy strategy)
      throws IOException {
    byte[] bomb = packed(strategy, new byte[FrameEncoder.MAX_BODY]);
    byte kind =
        (byte) (FrameKind.MESSAGES.number | strategy.number() << FrameEncoder.COMPRESSION_SHIFT);

    // Turns red (the message is accepted) when CompressionStrategy.restore does not compare the
    // lengths.
    byte[] message = packed(strategy, join(2, (byte) 0, (byte) 'x'));
    assertCloses(join(message.length + 5, kind, 100, message));
    // The declared length is too small.
    for (int declared : new int[] {0, 1, 100, FrameEncoder.MAX_BODY - 1}) {
      assertCloses(join(bomb.length + 5, kind, declared, bomb));
    }
    bomb[bomb.length / 2] ^= 0x55;
    assertCloses(join(bomb.length + 5, kind, FrameEncoder.MAX_BODY, bomb));
    assertCloses(join(5, kind, 100));
    assertCloses(join(5, kind, 0));
    assertCloses(join(5 + 3, kind, 100, new byte[] {1, 2, 3}));
    assertNodeWorks();
  }

  private void assertCloses(byte[] bytes) throws IOException {
    try (var raw = RawPeer.opened(node.address())) {
      raw.write(bytes);
      // An empty body is allowed: a frame without messages.
      raw.write(frame(FrameKind.MORE));
      raw.expectEnd();
    }
    assertThat(resultOf(accepted.getLast().closed).kind()).isEqualTo(CloseReason.Kind.BROKEN);
    assertThat(accepted.getLast().batches).isEmpty();
    // Turns red when a library's exception is not converted: it is logged as an error of the node,
    // although the peer is at fault.
    assertThat(resultOf(accepted.getLast().closed).detail()).startsWith("a ");
  }

  /** Turns red when MessageAssembler allocates the announced length. */
  @Test
  void announcedLargeMessageAllocatesNoMemory() throws IOException {
    var message = new MessageAssembler(64 * MIB);
    assertThat(message.capacity()).isZero();
    assertThat(message.add(Unpooled.wrappedBuffer(new byte[1]))).isFalse();
    assertThat(message.capacity()).isLessThanOrEqualTo(32);
    // 100 announcements would take 6 GiB, in a JVM of 512 MiB.
    var peers = new java.util.ArrayList<RawPeer>();
    for (int i = 0; i < 100; i++) {
      peers.add(RawPeer.opened(node.address()));
      peers.getLast().write(join(6, (byte) FrameKind.LARGE.number, 64 * MIB, new byte[1]));
    }
    peers.forEach(RawPeer::close);
    assertNodeWorks();
  }

  @Test
  void largeMessageIsAllocatedOnceAThirtySecondOfItHasArrived() {
    var message = new MessageAssembler(32 * MIB);
    message.add(Unpooled.wrappedBuffer(new byte[MIB - 1]));
    assertThat(message.capacity()).isLessThanOrEqualTo(2 * MIB);

    message.add(Unpooled.wrappedBuffer(new byte[1]));
    message.add(Unpooled.wrappedBuffer(new byte[MIB]));
    assertThat(message.capacity()).isEqualTo(32 * MIB);
  }

  /** Turns red (timeout) when Connection answers every ping even if the peer does not read. */
  @Test
  void pingsOfAPeerThatDoesNotReadUseNoMemory() throws Exception {
    byte[] pings = new byte[5 * 200_000];
    for (int i = 0; i < pings.length; i += 5) {
      System.arraycopy(frame(FrameKind.PING), 0, pings, i, 5);
    }
    try (var raw = RawPeer.opened(node.address())) {
      // Measured after the opening, for which the allocator may reserve its first chunk.
      long before = usedDirectMemory();
      for (int i = 0; i < 5; i++) {
        raw.write(pings);
      }
      raw.write(frame(FrameKind.MESSAGES, (byte) 0, (byte) 0, (byte) 0, (byte) 1, (byte) 0));
      // The message is behind the pings, so all of them have been read.
      await().atMost(60, TimeUnit.SECONDS).until(() -> !accepted.getLast().batches.isEmpty());
      assertThat(usedDirectMemory() - before).isLessThan(4L * MIB);
    }
    assertNodeWorks();
  }

  private static long usedDirectMemory() {
    return ChannelBootstraps.ALLOCATOR.metric().usedDirectMemory();
  }

  /** Turns red when Connection.onOpen answers even if the peer does not read. */
  @Test
  void streamRequestsOfAPeerThatDoesNotReadCloseItsConnection() throws Exception {
    byte[] openings = new byte[6 * 100_000];
    for (int i = 0; i < openings.length; i += 6) {
      System.arraycopy(frame(FrameKind.OPEN, (byte) 0x77), 0, openings, i, 6);
    }
    var start = ByteBuffer.allocate(4).putInt(FrameDecoder.PREFACE).array();
    try (var raw = new RawPeer(new Socket(node.address().getAddress(), node.address().getPort()))) {
      raw.write(start);

      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 100; i++) {
                  raw.write(openings);
                }
              })
          .isInstanceOf(SocketException.class);
    }
    assertNodeWorks();
  }
}
