package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.MAGIC;
import static io.cusinart.core.transport.Peers.open;
import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.transport.NegotiationFailure.Kind;
import io.cusinart.core.transport.Peers.RecordingListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The pooled connections to a node: their limits, reuse and replacement. */
@ExtendWith(NoLeaks.class)
final class StreamPoolingTest extends EchoStreamFixture {

  @Test
  void streamBeyondThePoolSizeWaitsForAFreeConnection() {
    var server = server();
    var client = resources.node(Peers.pool());
    var first = resultOf(open(client, server.address(), new RecordingListener()));
    resultOf(open(client, server.address(), new RecordingListener()));
    var third = open(client, server.address(), new RecordingListener()).toCompletableFuture();

    assertThat(third).isNotDone();
    assertThat(client.pooledCount(server.address())).isEqualTo(2);
    first.close();
    resultOf(third);
    assertThat(client.connectionCount()).isEqualTo(2);
  }

  @Test
  void streamThatWaitsTooLongForAConnectionFailsWithPoolExhausted() {
    var server = server();
    var client = resources.node(Peers.withNegotiateTimeout(Duration.ofMillis(300)));
    eventually(() -> resultOf(open(client, server.address(), new RecordingListener())));
    var second =
        eventually(() -> resultOf(open(client, server.address(), new RecordingListener())));

    Peers.assertFailsWith(
        open(client, server.address(), new RecordingListener()),
        Kind.POOL_EXHAUSTED,
        "within 300 ms: none of the 2 connections was free");
    second.close();
    eventually(() -> resultOf(open(client, server.address(), new RecordingListener())));
  }

  /** Turns red when long-lived streams and short ones share a pool. */
  @Test
  void longLivedStreamsLeaveAllConnectionsToShortOnes() {
    var server = server();
    var client = resources.node(Peers.pool());
    for (int i = 0; i < 10; i++) {
      resultOf(openLongLived(client, server));
    }
    resultOf(open(client, server.address(), new RecordingListener()));
    resultOf(open(client, server.address(), new RecordingListener()));

    assertThat(client.pooledCount(server.address())).isEqualTo(12);
  }

  @Test
  void longLivedStreamBeyondTheLimitFailsWithTheLimitsName() {
    var server = server();
    var client = resources.node(Peers.withNegotiateTimeout(Duration.ofMillis(500)));
    var first = eventually(() -> resultOf(openLongLived(client, server)));
    for (int i = 1; i < ConnectionPools.MAX_LONG_LIVED; i++) {
      eventually(() -> resultOf(openLongLived(client, server)));
    }

    Peers.assertFailsWith(
        openLongLived(client, server),
        Kind.POOL_EXHAUSTED,
        "none of the 64 connections was free (the maximum of long-lived streams to a node)");
    first.close();
    eventually(() -> resultOf(openLongLived(client, server)));
  }

  private static CompletionStage<CommunicationChannel<byte[], byte[]>> openLongLived(
      StreamManager client, StreamManager server) {
    return client.negotiateLongLived(
        server.address(),
        Optional.empty(),
        MAGIC,
        new byte[0],
        stream -> Peers.channel(stream, new RecordingListener()));
  }

  @Test
  void connectionOfALongLivedStreamIsClosedSoonAfterIt() {
    var server = server();
    var client =
        resources.node(
            Peers.withIdleTimes(
                Duration.ofHours(1), Duration.ofMillis(100), Duration.ofMinutes(1)));

    resultOf(openLongLived(client, server)).close();

    await().until(() -> client.connectionCount() == 0);
  }

  @Test
  void connectionIsReusedAndClosedWhenIdle() {
    var server = server();
    var client =
        resources.node(
            Peers.withIdleTimes(
                Duration.ofMillis(400), Duration.ofMillis(100), Duration.ofSeconds(5)));
    for (int i = 0; i < 5; i++) {
      resultOf(open(client, server.address(), new RecordingListener())).close();
    }

    assertThat(client.connectionCount()).isLessThanOrEqualTo(2);
    await().until(() -> client.connectionCount() == 0 && server.connectionCount() == 0);
    accepted.forEach(
        each -> assertThat(resultOf(each.closed).kind()).isEqualTo(CloseReason.Kind.PLANNED));
  }

  /** Turns red when StreamOpener does not retry. */
  @Test
  void connectionThatDiedWhileIdleIsReplaced() throws Exception {
    var client = resources.node(Peers.pool());
    try (var server = Peers.listening(5)) {
      var first = open(client, Peers.addressOf(server), new RecordingListener());
      var dying = Peers.RawPeer.accepted(server);
      dying.expect(FrameKind.OPEN);
      dying.write(Peers.frame(FrameKind.ACCEPT));
      resultOf(first).close();
      dying.expect(FrameKind.END);
      dying.write(Peers.frame(FrameKind.END));
      var second = open(client, Peers.addressOf(server), new RecordingListener());
      dying.expect(FrameKind.OPEN);
      dying.reset();
      try (var fresh = Peers.RawPeer.accepted(server)) {
        fresh.expect(FrameKind.OPEN);
        fresh.write(Peers.frame(FrameKind.ACCEPT));
        resultOf(second);
      }
    }
  }

  @Test
  void manyStreamsShareFewConnectionsAndAllEnd() throws Exception {
    var server = server();
    var client = resources.node(Peers.pool());
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var all = new ArrayList<java.util.concurrent.Future<?>>();
      for (int i = 0; i < 300; i++) {
        int number = i;
        all.add(
            threads.submit(() -> {
              var heard = new RecordingListener();
              var channel = resultOf(open(client, server.address(), heard));
              var echoed =
                  resultOf(channel.request(new byte[] {(byte) number}, Duration.ofSeconds(5)));
              assertThat(echoed).containsExactly(number);
              channel.close();
              assertThat(resultOf(heard.closed).kind()).isEqualTo(CloseReason.Kind.PLANNED);
            }));
      }
      for (var each : all) {
        each.get();
      }
    }
    assertThat(client.pooledCount(server.address())).isLessThanOrEqualTo(2);
    assertThat(client.connectionCount()).isLessThanOrEqualTo(2);
    accepted.forEach(each -> resultOf(each.closed));
  }
}
