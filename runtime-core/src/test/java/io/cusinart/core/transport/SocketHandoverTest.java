package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.core.Fuzz;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.transport.Peers.RecordingListener;
import io.cusinart.core.transport.security.AuditLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the bytes of handovers, the copying of a relay, and the tokens of reverse connections. */
final class SocketHandoverTest {

  private static final PeerId CLIENT = new PeerId(new NodeId("laptop"), 5);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final EmbeddedChannel here = new EmbeddedChannel();
  private final EmbeddedChannel there = new EmbeddedChannel();
  private final List<Long> tokens = new ArrayList<>();
  private final ReverseConnections reverse =
      new ReverseConnections(
          new Connector(here.eventLoop(), () -> false, (_, _) -> {}), new AuditLog());

  private static byte[] takeWritten(EmbeddedChannel channel) {
    channel.runPendingTasks();
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf out; (out = channel.readOutbound()) != null; out.release()) {
      all.writeBytes(out);
    }
    return ByteBufUtil.getBytes(all);
  }

  private static void receive(EmbeddedChannel channel, byte[]... parts) {
    channel.runPendingTasks();
    channel.writeInbound(Unpooled.wrappedBuffer(parts));
    channel.runPendingTasks();
  }

  @Test
  void bytesInTheProtocolDocumentAreThoseOfTheCode() throws IOException {
    var answer = new RawSocket(here).request(RelayService.MAGIC, 5);
    var _ = new RawSocket(there).answer(SocketHandover.Outcome.RELAYED);
    byte[] request = takeWritten(here);
    byte[] accept = takeWritten(there);
    receive(here, accept);

    assertThat(answer).isCompletedWithValue(SocketHandover.Outcome.RELAYED);
    assertThat(Files.readString(Path.of("../docs/internals/protocols/relay.md")))
        .contains("preface, OPEN      " + ByteBufUtil.hexDump(request))
        .contains("ACCEPT             " + ByteBufUtil.hexDump(accept))
        .contains(
            Stream.of(SocketHandover.Outcome.values())
                .map(each -> "| " + each.number + " `" + each + "` |")
                .toList());
  }

  @Test
  void bytesThatArriveWithTheAnswerReachTheNextHandlers() {
    var socket = new RawSocket(here);
    var _ = socket.request(RelayService.MAGIC, 5);
    byte[] rest = {7, 8, 9};
    receive(here, Peers.frame(FrameKind.PING), Peers.frame(FrameKind.ACCEPT, (byte) 1), rest);

    Splice.join(socket, new RawSocket(there), TIMEOUT);
    here.runPendingTasks();

    assertThat(takeWritten(there)).isEqualTo(rest);
    here.finishAndReleaseAll();
  }

  @Test
  void anyAnswerEndsTheRequest() throws Exception {
    Fuzz.of(
            "handovers",
            Stream.of(Peers.frame(FrameKind.ACCEPT, (byte) 2), Peers.frame(FrameKind.REFUSE)),
            ProtocolFailure.class,
            input -> {
              var channel = new EmbeddedChannel();
              var answer = new RawSocket(channel).request(RelayService.MAGIC, 5);
              receive(channel, input);
              channel.finishAndReleaseAll();
              assertThat(answer).isDone();
              if (answer.isCompletedExceptionally()) {
                assertThat(answer.exceptionNow()).isInstanceOf(NegotiationFailure.class);
              }
            })
        .repeatably(2_000);
  }

  @Test
  void relayStopsReadingWhileTheOtherSideIsFullAndClosesItAtTheEnd() {
    Splice.join(new RawSocket(here), new RawSocket(there), TIMEOUT);
    there.runPendingTasks();
    var buffer = Objects.requireNonNull(there.unsafe().outboundBuffer());

    buffer.setUserDefinedWritability(1, false);
    receive(here, new byte[] {1});
    assertThat(here.config().isAutoRead()).isFalse();

    buffer.setUserDefinedWritability(1, true);
    assertThat(takeWritten(there)).containsExactly(1);
    here.runPendingTasks();
    assertThat(here.config().isAutoRead()).isTrue();

    here.finishAndReleaseAll();
    assertThat(there.isOpen()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"relayed, SILENT", "pauses 20000 ms, BROKEN"})
  void resetOfARelayedConnectionCountsAsSilence(String notice, CloseReason.Kind kind) {
    var owner = new AcceptingOwner();
    new Pipelines(new ChannelBootstraps(null), owner, Peers::pool, true).initialize(here, null);
    receive(
        here,
        ByteBufUtil.getBytes(Unpooled.copyInt(FrameDecoder.PREFACE)),
        Peers.frame(FrameKind.PING, notice.getBytes(StandardCharsets.UTF_8)),
        Peers.frame(FrameKind.OPEN, (byte) Peers.MAGIC));

    here.finishAndReleaseAll();

    RecordingListener heard = owner.listeners.getFirst();
    assertThat(heard.closed.join().kind()).isEqualTo(kind);
  }

  private StreamListener present(long token) {
    var stream = new TransportStream(new Connection(new RejectingOwner(), Peers.pool(), null));
    return reverse.accept(stream, Unpooled.copyLong(token));
  }

  @Test
  void tokenCanBeUsedOnce() {
    var _ = reverse.register(CLIENT, Optional.empty(), tokens::add);
    CompletableFuture<RawSocket> requested = reverse.request(CLIENT, TIMEOUT);
    var socket = new RawSocket(there);

    ((SocketHandover) present(tokens.getFirst())).owner().accept(socket);

    assertThat(requested).isCompletedWithValue(socket);
    assertThatThrownBy(() -> present(tokens.getFirst())).hasMessageContaining("was used");
  }

  @Test
  void tokensAreLimitedUntilTheyExpire() {
    here.freezeTime();
    var _ = reverse.register(CLIENT, Optional.empty(), tokens::add);
    var requests =
        Stream.generate(() -> reverse.request(CLIENT, TIMEOUT))
            .limit(ReverseConnections.MAX_TOKENS + 1)
            .toList();
    assertThat(tokens).hasSize(ReverseConnections.MAX_TOKENS).doesNotHaveDuplicates();
    assertThat(requests.getLast().exceptionNow()).hasMessageContaining("128 requests");

    here.advanceTimeBy(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    here.runPendingTasks();

    assertThat(requests.getFirst().exceptionNow()).hasMessageContaining("within 5000 ms");
    assertThatThrownBy(() -> present(tokens.getFirst())).hasMessageContaining("has expired");
    assertThat(reverse.request(CLIENT, TIMEOUT)).isNotDone();
  }
}
