package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.transport.Peers.RecordingListener;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Compares the bytes in docs/internals/protocols/channel.md with those that the code writes. */
@ExtendWith(NoLeaks.class)
final class ProtocolDocumentTest implements Connection.Owner {

  private final ConnectionPool pool =
      new ConnectionPool("peer", Peers.ONE_CONNECTION, ignored -> new CompletableFuture<>());
  private final Connection connection = new Connection(this, Peers.pool(), pool);
  private final EmbeddedChannel here = channel(new FrameDecoder(false), connection);
  private final EmbeddedChannel there =
      channel(new FrameDecoder(true), new Connection(this, Peers.pool(), null));
  private final RecordingListener heard = new RecordingListener();

  private static EmbeddedChannel channel(ChannelHandler... handlers) {
    return new EmbeddedChannel(handlers);
  }

  @Override
  public void opened(Connection connection) {}

  @Override
  public void closed(Connection connection) {}

  @Override
  public void reportFault(String fault) {}

  @Override
  public @Nullable StreamHandler handler(int magic) {
    return magic == 0x31 ? (stream, opening) -> Peers.channel(stream, heard) : null;
  }

  private static String document() throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve("runtime-api"))) {
      root = Objects.requireNonNull(root.getParent(), "these tests run inside the project");
    }
    return Files.readString(root.resolve("docs/internals/protocols/channel.md"));
  }

  /** Passes the written bytes from one side to the other and returns them in hexadecimal. */
  private static String transfer(EmbeddedChannel from, EmbeddedChannel to) {
    from.runPendingTasks();
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf out; (out = from.readOutbound()) != null; ) {
      all.writeBytes(out);
      out.release();
    }
    String hex = ByteBufUtil.hexDump(all);
    to.writeInbound(all);
    return hex;
  }

  private List<String> conversation() {
    var bytes = new ArrayList<String>();
    var opened =
        connection.open(
            new StreamRequest<>(
                0x31,
                new byte[] {'h', 'i'},
                stream -> Peers.channel(stream, new RecordingListener())));
    bytes.add("preface, OPEN      " + transfer(here, there));
    bytes.add("ACCEPT             " + transfer(there, here));
    var channel = opened.join();
    channel.send("one".getBytes(StandardCharsets.UTF_8));
    channel.send("two".getBytes(StandardCharsets.UTF_8));
    var reply = channel.request(new byte[] {'?'}, Duration.ofSeconds(9));
    bytes.add("MESSAGES           " + transfer(here, there));
    bytes.add("MESSAGES           " + transfer(there, here));
    assertThat(reply.toCompletableFuture().join()).containsExactly('?');
    channel.close();
    bytes.add("END                " + transfer(here, there));
    bytes.add("END                " + transfer(there, here));
    var refused =
        connection.open(
            new StreamRequest<>(
                0x42, new byte[0], stream -> Peers.channel(stream, new RecordingListener())));
    bytes.add("OPEN               " + transfer(here, there));
    bytes.add("REFUSE             " + transfer(there, here));
    assertThat(refused).isCompletedExceptionally();
    connection.goodbye("closing");
    bytes.add("GOODBYE            " + transfer(here, there));
    return bytes;
  }

  /** Turns red when the encoding changes but not the document. */
  @Test
  void conversationInTheProtocolDocumentIsThatOfTheCode() throws Exception {
    List<String> bytes = conversation();
    here.finishAndReleaseAll();
    there.finishAndReleaseAll();

    assertThat(document()).contains(String.join("\n", bytes));
  }

  @Test
  void compressedFrameInTheProtocolDocumentIsDecoded() throws Exception {
    String hex =
        document().lines().filter(each -> each.startsWith("lz4 ")).findFirst().orElseThrow();
    var channel = channel(new FrameDecoder(false));
    channel.writeInbound(
        Unpooled.directBuffer()
            .writeBytes(ByteBufUtil.decodeHexDump(hex.substring(4).replace(" ", ""))));
    TransportFrame frame = channel.readInbound();

    assertThat(frame.kind()).isEqualTo(FrameKind.MESSAGES);
    assertThat(frame.body().readInt()).isEqualTo(2_001);
    assertThat(frame.body().readByte()).isZero();
    assertThat(frame.body().toString(StandardCharsets.US_ASCII)).isEqualTo("a".repeat(2_000));
    frame.body().release();
    channel.finishAndReleaseAll();
  }

  @Test
  void numbersInTheProtocolDocumentAreThoseOfTheCode() throws Exception {
    String document = document();
    for (FrameKind kind : FrameKind.values()) {
      assertThat(document).contains("| %d | `%s` |".formatted(kind.number, kind));
    }
    for (CompressionStrategy each : CompressionStrategy.values()) {
      assertThat(document)
          .contains("%d %s".formatted(each.number(), each).toLowerCase(java.util.Locale.ROOT));
    }
    assertThat(document)
        .contains("| body of a frame, before compression | 128 KiB |")
        .contains("| body this side writes at most, but for its last message | 64 KiB |");
    assertThat(FrameEncoder.MAX_BODY).isEqualTo(128 * 1_024);
    assertThat(FrameEncoder.TARGET_BODY).isEqualTo(64 * 1_024);
  }
}
