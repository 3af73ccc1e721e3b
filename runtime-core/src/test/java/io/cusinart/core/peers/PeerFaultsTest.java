package io.cusinart.core.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Relay;
import io.cusinart.core.peers.PeerNodes.Node;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests calls and messages while peers hang, restart, are cut off or are removed. */
@Timeout(60)
@Tag("slow")
final class PeerFaultsTest {

  record Counted(long value, String padding) {
    Counted(long value) {
      this(value, "");
    }
  }

  private static final PeerProtocol<Counted, Counted> PROTOCOL =
      PeerProtocol.of("test", RecordCodec.of(Counted.class), RecordCodec.of(Counted.class));

  /** Handles calls with a function, and counts connections and messages. */
  private static final class Handler implements PeerHandler<Counted, Counted> {
    final List<PeerId> connected = new CopyOnWriteArrayList<>();
    final AtomicInteger received = new AtomicInteger();
    final CountDownLatch mayReceive;
    final Function<Counted, CompletionStage<Counted>> replies;

    Handler(Function<Counted, CompletionStage<Counted>> replies, CountDownLatch mayReceive) {
      this.replies = replies;
      this.mayReceive = mayReceive;
    }

    static Handler of(Function<Counted, CompletionStage<Counted>> replies) {
      return new Handler(replies, new CountDownLatch(0));
    }

    static Handler echo() {
      return of(CompletableFuture::completedStage);
    }

    @Override
    public CompletionStage<Counted> onRequest(PeerId from, Counted request) {
      return replies.apply(request);
    }

    @Override
    public void onMessages(PeerId from, List<Counted> messages) {
      try {
        mayReceive.await();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      received.addAndGet(messages.size());
    }

    @Override
    public void onConnected(PeerId to) {
      connected.add(to);
    }
  }

  private static PeerClient<Counted, Counted> register(Node node, Handler handler) {
    return node.peers().register(PROTOCOL, handler);
  }

  private static <T> T resultOf(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeFailure known ? known : failed;
    }
  }

  /** Turns red when a waiting call has no timeout of its own: opening a stream takes 5 s. */
  @Test
  void peerThatAcceptsConnectionsAndNeverAnswersHoldsUpOnlyCallsToIt() throws IOException {
    try (var nodes = PeerNodes.start(3);
        var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      var client = register(nodes.get(0), Handler.echo());
      var _ = register(nodes.get(2), Handler.echo());
      PeerNodes.introduce(nodes.get(1).at(silent.getLocalPort()), nodes.get(0));

      var stuck = client.call(nodes.get(1).id(), new Counted(1), Duration.ofMillis(500));
      var other = client.call(nodes.get(2).id(), new Counted(2));

      assertThat(resultOf(other).value()).isEqualTo(2);
      assertThatThrownBy(() -> resultOf(stuck))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("no connection to it within 500 ms");
    }
  }

  /** Turns red when a stream does not name the incarnation that it is for. */
  @Test
  void callsToAnIncarnationNeverReachTheNextOneAtTheSameAddress() {
    try (var nodes = PeerNodes.start(2)) {
      var client = register(nodes.get(0), Handler.echo());
      var asked = new CountDownLatch(1);
      var _ =
          register(
              nodes.get(1),
              Handler.of(_ -> {
                asked.countDown();
                return new CompletableFuture<>();
              }));
      PeerId before = nodes.get(1).id();
      var pending = client.call(before, new Counted(1), Duration.ofSeconds(20));
      await().until(() -> asked.getCount() == 0);

      nodes.get(1).streams().close();
      Node next = nodes.add("node-2", nodes.get(1).streams().address().getPort());
      var served = Handler.echo();
      var _ = register(next, served);

      assertThatThrownBy(() -> resultOf(pending)).isInstanceOf(RuntimeFailure.Indeterminate.class);
      assertThat(resultOf(client.call(next.id(), new Counted(2))).value()).isEqualTo(2);
      assertThatThrownBy(() -> resultOf(client.call(before, new Counted(3))))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("incarnation");
    }
  }

  /** Turns red when a lost connection is opened again only at the next call. */
  @Test
  void connectionIsOpenedAgainByItselfAfterThePeerWasCutOff() throws IOException {
    assertReconnectsAfterCutOf(Duration.ZERO);
  }

  /** The back-off has reached its maximum by then. */
  @Test
  @Tag("long")
  void connectionIsOpenedAgainByItselfAfterThePeerWasCutOffFor10Seconds() throws IOException {
    assertReconnectsAfterCutOf(Duration.ofSeconds(10));
  }

  private static void assertReconnectsAfterCutOf(Duration outage) throws IOException {
    try (var nodes = PeerNodes.start(2);
        Relay relay = Relay.to(nodes.get(1).streams().address())) {
      var caller = Handler.echo();
      var client = register(nodes.get(0), caller);
      var _ = register(nodes.get(1), Handler.echo());
      PeerNodes.introduce(nodes.get(1).at(relay.address().getPort()), nodes.get(0));
      assertThat(resultOf(client.call(nodes.get(1).id(), new Counted(1))).value()).isEqualTo(1);

      relay.refuse();
      relay.cut();
      await()
          .during(outage)
          .atMost(outage.plusSeconds(30))
          .untilAsserted(() ->
              assertThatThrownBy(() -> resultOf(client.call(nodes.get(1).id(), new Counted(2))))
                  .isInstanceOf(RuntimeFailure.class));
      relay.accept();

      await("the second connection").until(() -> caller.connected.size() == 2);
      assertThat(resultOf(client.call(nodes.get(1).id(), new Counted(3))).value()).isEqualTo(3);
    }
  }

  /** Turns red when a connection waits for the end of its pause although the peer is there. */
  @Test
  void pausedConnectionIsOpenedAsSoonAsThePeerConnects() {
    try (var nodes = PeerNodes.start(2)) {
      nodes.stopTimers();
      var client = register(nodes.get(0), Handler.echo());
      assertThatThrownBy(() -> resultOf(client.call(nodes.get(1).id(), new Counted(1))))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("not in use");
      var waiting = client.call(nodes.get(1).id(), new Counted(2), Duration.ofSeconds(20));

      var back = register(nodes.get(1), Handler.echo());
      assertThat(resultOf(back.call(nodes.get(0).id(), new Counted(3))).value()).isEqualTo(3);

      assertThat(resultOf(waiting).value()).isEqualTo(2);
    }
  }

  /** Turns red when a message that finds no room is dropped without closing the connection. */
  @ParameterizedTest
  @EnumSource
  void slowPeerLosesMessagesWithNoticeAndHoldsUpOnlyItsOwnSenders(PeerNodes.Route route) {
    var mayReceive = new CountDownLatch(1);
    try (var nodes = PeerNodes.start(3, route)) {
      var sender = Handler.echo();
      var client = register(nodes.get(0), sender);
      var slow = new Handler(CompletableFuture::completedStage, mayReceive);
      var _ = register(nodes.get(1), slow);
      var _ = register(nodes.get(2), Handler.echo());
      client.send(nodes.get(1).id(), new Counted(0));
      await().until(() -> sender.connected.size() == 1);

      // Random, because 100 MB that compress well would fit into the buffers of the sockets.
      var noise = new byte[3 << 18];
      new Random(1).nextBytes(noise);
      String padding = Base64.getEncoder().encodeToString(noise);
      int sent = 100;
      for (int i = 0; i < sent; i++) {
        client.send(nodes.get(1).id(), new Counted(i, padding));
      }

      assertThat(resultOf(client.call(nodes.get(2).id(), new Counted(5))).value()).isEqualTo(5);
      mayReceive.countDown();
      await("the notice of the gap")
          .until(() -> Collections.frequency(sender.connected, nodes.get(1).id()) > 1);
      assertThat(slow.received.get()).isLessThan(sent);
    } finally {
      mayReceive.countDown();
    }
  }

  /** Turns red without the limit of pending calls. */
  @Test
  void tenThousandCallsCanWaitForAPeerAndFurtherOnesAreRefusedAtOnce() {
    try (var nodes = PeerNodes.start(2)) {
      var client = register(nodes.get(0), Handler.echo());
      var _ = register(nodes.get(1), Handler.of(_ -> new CompletableFuture<>()));
      var refused = new AtomicInteger();
      var indeterminate = new AtomicInteger();
      var open = new Phaser(1);

      for (int i = 0; i < 15_000; i++) {
        open.register();
        var _ =
            client
                .call(nodes.get(1).id(), new Counted(i), Duration.ofSeconds(5))
                .whenComplete((_, failed) -> {
                  switch (failed) {
                    case RuntimeFailure.Unavailable _ -> refused.incrementAndGet();
                    case RuntimeFailure.Indeterminate _ -> indeterminate.incrementAndGet();
                    case null, default -> {}
                  }
                  open.arriveAndDeregister();
                });
      }

      assertThat(refused).hasValue(5_000);
      open.arriveAndAwaitAdvance();
      assertThat(indeterminate).hasValue(10_000);
    }
  }

  /** Turns red when a node keeps the streams that it has accepted after it was removed. */
  @ParameterizedTest
  @EnumSource
  void removedNodeAnswersNoCallOnItsOldConnections(PeerNodes.Route route) {
    try (var nodes = PeerNodes.start(2, route)) {
      var client = register(nodes.get(0), Handler.echo());
      var _ = register(nodes.get(1), Handler.echo());
      PeerId peer = nodes.get(1).id();
      assertThat(resultOf(client.call(peer, new Counted(1))).value()).isEqualTo(1);

      nodes.get(1).nodes().markLeaving();

      for (int i = 0; i < 10; i++) {
        assertThatThrownBy(
                () -> resultOf(client.call(peer, new Counted(2), Duration.ofMillis(100))))
            .isInstanceOf(RuntimeFailure.class);
      }
    }
  }

  /** Turns red when a call that may have left the node is reported as not carried out. */
  @ParameterizedTest
  @EnumSource
  void callsThatEndAsUnavailableWereNeverCarriedOut(PeerNodes.Route route) {
    try (var nodes = PeerNodes.start(2, route)) {
      Set<Long> carriedOut = ConcurrentHashMap.newKeySet();
      Set<Long> unavailable = ConcurrentHashMap.newKeySet();
      var client = register(nodes.get(0), Handler.echo());
      var _ =
          register(
              nodes.get(1),
              Handler.of(request -> {
                carriedOut.add(request.value());
                return CompletableFuture.completedStage(request);
              }));
      var open = new Phaser(1);

      for (long i = 0; i < 30_000; i++) {
        long number = i;
        open.register();
        var _ =
            client
                .call(nodes.get(1).id(), new Counted(i))
                .whenComplete((_, failed) -> {
                  if (failed instanceof RuntimeFailure.Unavailable) {
                    unavailable.add(number);
                  }
                  open.arriveAndDeregister();
                });
        if (i % 5_000 == 2_500) {
          var _ = nodes.get(1).streams().restart(nodes.get(1).streams().settings());
        }
      }
      open.arriveAndAwaitAdvance();

      assertThat(carriedOut).isNotEmpty().doesNotContainAnyElementsOf(unavailable);
    }
  }

  private static Function<String, Optional<TlsIdentity>> identities(Path directory) {
    TestAuthority authority = TestAuthority.create("ours");
    // The third node uses the certificate of another name.
    return name ->
        Optional.of(
            TlsIdentity.load(
                authority.node(directory, name.equals("node-3") ? "other" : name),
                InstantSource.system()));
  }

  /** Turns red when the sender's name is not compared with its certificate. */
  @Test
  void withTlsACallerMustHaveTheCertificateOfItsName(@TempDir Path directory) {
    try (var nodes = PeerNodes.start(3, identities(directory))) {
      var client = register(nodes.get(0), Handler.echo());
      var _ = register(nodes.get(1), Handler.echo());
      var impostor = register(nodes.get(2), Handler.echo());
      PeerId peer = nodes.get(1).id();

      assertThat(resultOf(client.call(peer, new Counted(1))).value()).isEqualTo(1);
      assertThatThrownBy(() -> resultOf(impostor.call(peer, new Counted(2))))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("certificate");
    }
  }
}
