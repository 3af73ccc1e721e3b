package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.MAGIC;
import static io.cusinart.core.transport.Peers.open;
import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.NegotiationFailure.Kind;
import io.cusinart.core.transport.Peers.RecordingListener;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Streams between nodes in this JVM: registration, negotiation, rejection and restart. */
@ExtendWith(NoLeaks.class)
@Tag("slow")
final class StreamManagerTest extends EchoStreamFixture {

  @Test
  void streamMagicHasOneHandlerUntilItsRegistrationIsClosed() {
    var node = resources.node(Peers.pool());
    StreamHandler handler = (stream, opening) -> Peers.channel(stream, new RecordingListener());
    var registration = node.registerHandler(7, handler);

    // Turns red when registerHandler replaces an existing handler.
    assertThatThrownBy(() -> node.registerHandler(7, handler))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("magic 0x07 has a handler; close its registration first");
    registration.close();
    node.registerHandler(7, handler);
    registration.close();
    assertThatThrownBy(() -> node.registerHandler(256, handler))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a magic must be 0 to 255 but is 256");
  }

  @Test
  void streamOfAnUnknownMagicIsRefusedAndTheConnectionStaysOpen() {
    var server = server();
    var client = resources.node(Peers.pool());
    var refused =
        client.negotiate(
            server.address(),
            0x42,
            new byte[0],
            stream -> Peers.channel(stream, new RecordingListener()));

    Peers.assertFailsWith(refused, Kind.STREAM_REFUSED, "nobody here takes streams of magic 0x42");
    resultOf(open(client, server.address(), new RecordingListener()));
    assertThat(client.connectionCount()).isEqualTo(1);
  }

  private StreamManager serverWithTwoConnections() {
    TransportSettings settings = Peers.settings(Peers.pool()).withMaxAccepted(2);
    return withEchoHandler(resources.closeLater(StreamManager.start(settings, "127.0.0.1")));
  }

  // Turns red when inbound connections are not counted: one peer could use up all sockets.
  @Test
  void surplusConnectionIsToldTheLimitAndTheOthersStayOpen() {
    var server = serverWithTwoConnections();
    var first = Peers.start(Peers.pool());
    var third = resources.node(Peers.pool());
    resultOf(open(first, server.address(), new RecordingListener()));
    var second =
        resultOf(open(resources.node(Peers.pool()), server.address(), new RecordingListener()));

    Peers.assertFailsWith(
        open(third, server.address(), new RecordingListener()),
        Kind.UNREACHABLE,
        "too many connections: 2 are allowed (cusinart.transport.max-accepted)");
    assertThat(resultOf(second.request(new byte[] {1}, Duration.ofSeconds(9)))).containsExactly(1);

    first.close();
    await().until(() -> server.connectionCount() == 1);
    resultOf(open(third, server.address(), new RecordingListener()));
  }

  @Test
  void changedLimitAppliesToNewConnectionsOnly() {
    var server = serverWithTwoConnections();
    var address = server.address();
    var channels = new ArrayList<CommunicationChannel<byte[], byte[]>>();
    channels.add(resultOf(open(resources.node(Peers.pool()), address, new RecordingListener())));
    channels.add(resultOf(open(resources.node(Peers.pool()), address, new RecordingListener())));

    server.setSettings(server.settings().withMaxAccepted(3));
    channels.add(resultOf(open(resources.node(Peers.pool()), address, new RecordingListener())));
    server.setSettings(server.settings().withMaxAccepted(1));

    Peers.assertFailsWith(
        open(resources.node(Peers.pool()), address, new RecordingListener()),
        Kind.UNREACHABLE,
        "too many connections: 1 are allowed");
    for (var each : channels) {
      assertThat(resultOf(each.request(new byte[] {1}, Duration.ofSeconds(9)))).containsExactly(1);
    }
  }

  @Test
  void limitThatHasGrownWithTheMembersAdmitsMoreAndStillRefuses() {
    var server = serverWithTwoConnections();
    server.growLimits(() -> 1, () -> true, () -> 12);
    for (int i = 0; i < 3; i++) {
      resultOf(open(resources.node(Peers.pool()), server.address(), new RecordingListener()));
    }

    Peers.assertFailsWith(
        open(resources.node(Peers.pool()), server.address(), new RecordingListener()),
        Kind.UNREACHABLE,
        "too many connections: 3 are allowed (cusinart.transport.max-accepted)");
  }

  // Turns red when goodbyes are unlimited: each keeps its socket open for half a second.
  @Test
  void floodOfSurplusConnectionsIsClosedWithoutGoodbyes() throws Exception {
    var server = serverWithTwoConnections();
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < 2 + 4 * InboundConnections.MAX_GOODBYES; i++) {
      var socket = new Socket(server.address().getAddress(), server.address().getPort());
      sockets.add(resources.closeLater(socket));
    }
    int closedSilently = 0;
    for (Socket surplus : sockets.subList(2, sockets.size())) {
      closedSilently += surplus.getInputStream().read() < 0 ? 1 : 0;
    }

    assertThat(closedSilently).isPositive();
  }

  @Test
  void streamHandlerReadsTheGreetingAndCanReject() {
    var server = resources.node(Peers.pool());
    server.registerHandler(
        MAGIC,
        (stream, opening) -> {
          throw new StreamRejectedException("not you, " + opening.toString(StandardCharsets.UTF_8));
        });
    var client = resources.node(Peers.pool());
    var refused =
        client.negotiate(
            server.address(),
            MAGIC,
            "mallory".getBytes(StandardCharsets.UTF_8),
            stream -> Peers.channel(stream, new RecordingListener()));

    Peers.assertFailsWith(refused, Kind.STREAM_REFUSED, "not you, mallory");
  }

  /** Turns red (never ends) when negotiate has no timeout. */
  @Test
  void negotiationWithASilentPeerTimesOutAndClosesTheConnection() throws Exception {
    var client = resources.node(Peers.withNegotiateTimeout(Duration.ofSeconds(2)));
    try (var silent = Peers.listening(5)) {
      var stream = open(client, Peers.addressOf(silent), new RecordingListener());
      try (var raw = Peers.RawPeer.accepted(silent)) {
        Peers.assertFailsWith(stream, Kind.UNREACHABLE, "within 2000 ms: it does not answer");
        raw.expect(FrameKind.OPEN);
        raw.expect(FrameKind.GOODBYE);
        raw.expectEnd();
      }
    }
    await().until(() -> client.connectionCount() == 0);
  }

  /** Turns red when Connection.checkKeepAlive sends no pings. */
  @Test
  void streamWithoutMessagesStaysOpen() {
    var server = server();
    var client =
        resources.node(
            Peers.withIdleTimes(
                Duration.ofMillis(100), Duration.ofMillis(100), Duration.ofSeconds(2)));
    var heard = new RecordingListener();
    resultOf(open(client, server.address(), heard));

    await()
        .during(Duration.ofMillis(2_500))
        .atMost(Duration.ofSeconds(30))
        .until(() -> !heard.closed.isDone() && client.connectionCount() == 1);
  }

  /** Turns red (never ends) when Connection.checkKeepAlive never gives a peer up. */
  @Test
  void peerThatAnswersNoPingIsReportedAsSilent() throws Exception {
    var client =
        resources.node(
            Peers.withIdleTimes(
                Duration.ofSeconds(9), Duration.ofMillis(100), Duration.ofSeconds(2)));
    try (var server = Peers.listening(5)) {
      var heard = new RecordingListener();
      var stream = open(client, Peers.addressOf(server), heard);
      try (var raw = Peers.RawPeer.accepted(server)) {
        raw.expect(FrameKind.OPEN);
        raw.write(Peers.frame(FrameKind.ACCEPT));
        resultOf(stream);
        // The peer is pinged before it is given up.
        assertThat(raw.socket.getInputStream().readNBytes(5))
            .isEqualTo(Peers.frame(FrameKind.PING));
        assertThat(resultOf(heard.closed).kind()).isEqualTo(CloseReason.Kind.SILENT);
      }
    }
  }

  /** Turns red when close() stops the event loops before the goodbyes are sent. */
  @Test
  void closedNodeIsReportedAsPlannedByItsPeers() {
    for (int i = 0; i < 10; i++) {
      var server = server();
      var client = resources.node(Peers.pool());
      var heard = new RecordingListener();
      resultOf(open(client, server.address(), heard));

      (i % 2 == 0 ? server : client).close();

      assertThat(resultOf(accepted.getLast().closed).kind()).isEqualTo(CloseReason.Kind.PLANNED);
      assertThat(resultOf(heard.closed).kind()).isEqualTo(CloseReason.Kind.PLANNED);
    }
  }

  @Test
  void connectionWithoutAGoodbyeIsReportedAsBroken() throws Exception {
    var server = server();
    try (var raw = Peers.RawPeer.opened(server.address())) {
      raw.reset();
    }
    assertThat(resultOf(accepted.getLast().closed).kind()).isEqualTo(CloseReason.Kind.BROKEN);
    try (var raw = Peers.RawPeer.opened(server.address())) {
      raw.socket.shutdownOutput();
      assertThat(resultOf(accepted.getLast().closed).kind()).isEqualTo(CloseReason.Kind.BROKEN);
    }
    try (var raw = Peers.RawPeer.opened(server.address())) {
      raw.write(Peers.frame(FrameKind.MORE));
      CloseReason reason = resultOf(accepted.getLast().closed);
      assertThat(reason.kind()).isEqualTo(CloseReason.Kind.BROKEN);
      assertThat(reason.detail()).isEqualTo("a part of a large message that was not started");
    }
    await().until(() -> server.connectionCount() == 0);
  }

  @Test
  void restartOfTheTransportKeepsHandlersAndPortAndAppliesSettings() {
    var server = server();
    var client = resources.node(Peers.pool());
    var address = server.address();
    var heard = new RecordingListener();
    resultOf(open(client, address, heard));
    resultOf(client.restart(Peers.settings(Peers.withNegotiateTimeout(Duration.ofMillis(400)))));
    assertThat(resultOf(heard.closed).kind()).isEqualTo(CloseReason.Kind.PLANNED);
    assertThat(resultOf(accepted.getFirst().closed).kind()).isEqualTo(CloseReason.Kind.PLANNED);

    var again =
        eventually(() -> {
          var listener = new RecordingListener();
          var _ = open(client, address, listener).toCompletableFuture().join();
          return listener;
        });
    resultOf(server.restart(Peers.settings(Peers.pool())));

    assertThat(server.address()).isEqualTo(address);
    assertThat(resultOf(again.closed).kind()).isEqualTo(CloseReason.Kind.PLANNED);
    eventually(() -> resultOf(open(client, address, new RecordingListener())));
    eventually(() -> resultOf(open(client, address, new RecordingListener())));
    Peers.assertFailsWith(
        open(client, address, new RecordingListener()), Kind.POOL_EXHAUSTED, "within 400 ms");
  }

  /**
   * Turns red (occasionally, since the address is in use) when ServerBinding.rebind only tries
   * once.
   */
  @Test
  void manyRestartsOfTheTransportKeepThePort() {
    var server = server();
    var address = server.address();
    var client = resources.node(Peers.pool());
    for (int i = 0; i < 30; i++) {
      resultOf(server.restart(server.settings()));
      assertThat(server.address()).isEqualTo(address);
      resultOf(open(client, address, new RecordingListener()));
    }
  }

  @Test
  void closedTransportFailsAllCallsWithoutThrowing() {
    var server = server();
    var client = resources.node(Peers.pool());
    var channel = resultOf(open(client, server.address(), new RecordingListener()));
    client.close();
    client.close();

    assertThat(channel.send(new byte[1])).isFalse();
    Peers.assertFailsWith(
        channel.request(new byte[1], Duration.ofSeconds(1)), Kind.CLOSED, "the channel to");
    channel.close();
    Peers.assertFailsWith(
        open(client, server.address(), new RecordingListener()), Kind.CLOSED, "closed");
    Peers.assertFailsWith(client.restart(client.settings()), Kind.CLOSED, "closed");
    assertThat(resultOf(client.probe(server.address())))
        .isEqualTo(StreamManager.Reachability.SILENT);
    assertThat(channel.queuedBytes()).isZero();
  }

  @Test
  void portInUseIsReportedWithItsCure() {
    var first = resources.node(Peers.pool());
    var settings = Peers.settings(Peers.pool());
    int port = first.address().getPort();

    assertThatThrownBy(() -> StreamManager.start(settings, "127.0.0.1", port, Optional.empty()))
        .isInstanceOf(io.cusinart.api.RuntimeFailure.Invalid.class)
        .hasMessageContaining("choose another cusinart.node.port, or 0 for a free one");
  }

  /**
   * Turns red (fails only after the timeout) when Connection.onAccept clears the pending request
   * too early.
   */
  @Test
  void failureToCreateAListenerFailsTheNegotiation() {
    var server = server();
    var client = resources.node(Peers.pool());
    var failed =
        client.<CommunicationChannel<byte[], byte[]>>negotiate(
            server.address(),
            MAGIC,
            new byte[0],
            stream -> {
              throw new IllegalStateException("a listener's own fault");
            });

    Peers.assertFailsWith(failed, Kind.UNREACHABLE, "a listener's own fault");
    resultOf(open(client, server.address(), new RecordingListener()));
  }
}
