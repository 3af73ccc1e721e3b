package io.cusinart.core.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Relay;
import io.cusinart.core.peers.PeerNodes.Node;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.SilentChannel;
import io.cusinart.core.transport.StreamListener;
import io.cusinart.core.transport.StreamManager.Reachability;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the choice of routes from and to thin clients, and the limits of relays and tokens. */
@Timeout(120)
@Tag("slow")
final class ThinRoutesTest {

  record Text(String value) {}

  private static final PeerProtocol<Text, Text> PROTOCOL =
      PeerProtocol.of("test", RecordCodec.of(Text.class), RecordCodec.of(Text.class));

  private static final int MAGIC = 2;

  @TempDir private Path directory;

  private Function<String, Optional<TlsIdentity>> certificates() {
    TestAuthority authority = TestAuthority.create("ours");
    return name ->
        Optional.of(TlsIdentity.load(authority.node(directory, name), InstantSource.system()));
  }

  /** Makes the node reply with its name. */
  private static PeerClient<Text, Text> register(Node node) {
    return node.peers()
        .register(PROTOCOL, PeerHandler.blocking((_, _) -> new Text(node.id().toString())));
  }

  private static <T> T resultOf(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException known ? known : failed;
    }
  }

  /** Calls until there is a reply, since a connection may be paused or slow to open. */
  private static void assertReaches(PeerClient<Text, Text> caller, Node called) {
    Text reply =
        await()
            .atMost(Duration.ofSeconds(60))
            .pollDelay(Duration.ZERO)
            .ignoreExceptionsInstanceOf(RuntimeFailure.class)
            .until(() -> resultOf(caller.call(called.id(), new Text(""))), _ -> true);
    assertThat(reply.value()).isEqualTo(called.id().toString());
  }

  private static Node addClient(PeerNodes nodes, String name, HostPort... seeds) {
    Node client = nodes.add(name, false, PeerNodes.TRANSPORT);
    var _ = client.streams().relayThrough(List.of(seeds));
    return client;
  }

  private static HostPort addressOf(Relay port) {
    return new HostPort("127.0.0.1", port.address().getPort());
  }

  private static Reachability probe(Node client, Node worker) {
    return resultOf(client.streams().probe(worker.id(), client.addressOf(worker)));
  }

  private static CompletionStage<StreamListener> openStream(Node from, PeerId to, HostPort at) {
    return from.streams().negotiateWith(to, at, MAGIC, new byte[0], SilentChannel::on);
  }

  @Test
  void oneForwardedPortLeadsToAllWorkersWithTlsFromEndToEnd() throws IOException {
    try (var nodes = PeerNodes.start(3, certificates());
        Relay port = Relay.to(nodes.get(0).streams().address())) {
      Node client = addClient(nodes, "laptop", addressOf(port));
      var calls = register(client);

      for (int i = 0; i < 3; i++) {
        Node worker = nodes.get(i);
        nodes.hide(worker, client);
        var _ = register(worker);

        assertReaches(calls, worker);
        assertThat(client.peers().identityOf("test", worker.id()).orElseThrow().name())
            .isEqualTo(worker.info().id());
      }
    }
  }

  @Test
  void advertisedAddressMayBelongToAnotherProcessOrClusterOnTheClientsMachine() throws IOException {
    try (var nodes = PeerNodes.start(4);
        var strangers = PeerNodes.start(1);
        var silent = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"))) {
      Node client = addClient(nodes, "laptop", nodes.get(0).address());
      var calls = register(client);
      var _ = register(strangers.get(0));
      List<Integer> ports =
          List.of(
              silent.getLocalPort(), strangers.get(0).address().port(), client.address().port());

      for (int i = 1; i <= 3; i++) {
        PeerNodes.introduce(nodes.get(i).at(ports.get(i - 1)), client);
        var _ = register(nodes.get(i));

        assertReaches(calls, nodes.get(i));
      }
    }
  }

  @Test
  void workerThatConfirmsItsAddressIsReachedWithoutTheSeed() {
    try (var nodes = PeerNodes.start(2)) {
      Node client = addClient(nodes, "laptop", nodes.get(0).address());
      var _ = register(nodes.get(1));
      nodes.get(0).streams().close();

      assertReaches(register(client), nodes.get(1));
    }
  }

  @Test
  void nextSeedRelaysWhenTheFirstHasDied() {
    try (var nodes = PeerNodes.start(3)) {
      Node client = addClient(nodes, "laptop", nodes.get(0).address(), nodes.get(1).address());
      nodes.hide(nodes.get(2), client);
      var calls = register(client);
      var _ = register(nodes.get(2));
      assertReaches(calls, nodes.get(2));

      nodes.get(0).streams().close();

      assertReaches(calls, nodes.get(2));
    }
  }

  @Test
  void onlyARefusalThatARelayHasSeenShowsThatAWorkerIsGone() {
    try (var nodes = PeerNodes.start(3)) {
      Node client = addClient(nodes, "laptop", nodes.get(0).address());
      nodes.hide(nodes.get(1), client);
      nodes.hide(nodes.get(2), client);
      await().until(() -> probe(client, nodes.get(1)) == Reachability.ACCEPTS);

      nodes.hide(nodes.get(2), nodes.get(0));
      await().until(() -> probe(client, nodes.get(2)) == Reachability.REFUSES);

      nodes.get(0).streams().close();
      assertThat(probe(client, nodes.get(1))).isEqualTo(Reachability.SILENT);
    }
  }

  @Test
  void relayConnectsOnlyToItsMembers() {
    try (var nodes = PeerNodes.start(1)) {
      HostPort seed = nodes.get(0).address();
      Node client = addClient(nodes, "laptop", seed);
      var unknown = new PeerId(new NodeId("other"), 77);

      assertThatThrownBy(() -> resultOf(openStream(client, unknown, seed)))
          .hasMessageContaining("knows no such member");
    }
  }

  @Test
  void relayRefusesConnectionsBeyondItsLimit() {
    try (var nodes = PeerNodes.start(1)) {
      Node target = nodes.get(0);
      target.streams().registerHandler(MAGIC, (stream, _) -> SilentChannel.on(stream));
      Node relay = nodes.add("relay", true, PeerNodes.TRANSPORT.withMaxAccepted(2));
      Node client = addClient(nodes, "laptop", relay.address());
      var _ = resultOf(openStream(client, target.id(), relay.address()));
      var _ = resultOf(openStream(client, target.id(), relay.address()));

      assertThatThrownBy(() -> resultOf(openStream(client, target.id(), relay.address())))
          .hasMessageContaining("it relays 2 connections, the limit");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientsCallEachOtherThroughAWorker(boolean tls) {
    try (var nodes = PeerNodes.start(1, tls ? certificates() : _ -> Optional.empty())) {
      Node worker = nodes.get(0);
      Node first = addClient(nodes, "first", worker.address());
      Node second = addClient(nodes, "second", worker.address());
      Node member = nodes.add("member", false, PeerNodes.TRANSPORT);
      nodes.makeThin(second, worker);
      nodes.listAsThin(second, first);
      nodes.listAsThin(second, member);
      var _ = register(second);

      assertReaches(register(first), second);
      assertReaches(register(member), second);
      assertThat(first.peers().identityOf("test", second.id()).map(each -> each.name().value()))
          .isEqualTo(Optional.of("second").filter(_ -> tls));
    }
  }

  @Test
  void reverseConnectionPassesThroughARelay() {
    try (var nodes = PeerNodes.start(2, certificates())) {
      Node worker = nodes.get(1);
      HostPort seed = nodes.get(0).address();
      Node client = addClient(nodes, "laptop", seed);
      nodes.hide(worker, client);
      var _ =
          nodes.grantLease(
              client, worker, token -> client.streams().openReverse(worker.id(), seed, token));
      var _ = register(client);

      assertReaches(register(worker), client);
    }
  }

  @Test
  void tokenIsUselessWithAnotherCertificate() throws InterruptedException {
    try (var nodes = PeerNodes.start(1, certificates())) {
      Node worker = nodes.get(0);
      Node client = addClient(nodes, "laptop", worker.address());
      Node other = addClient(nodes, "other", worker.address());
      var tokens = new LinkedBlockingQueue<Long>();
      var _ = nodes.grantLease(client, worker, tokens::add);
      var _ = openStream(worker, client.id(), client.address());
      byte[] token = ByteBuffer.allocate(Long.BYTES).putLong(tokens.take()).array();

      var presented =
          other
              .streams()
              .negotiateWith(worker.id(), worker.address(), 'V', token, SilentChannel::on);

      assertThatThrownBy(() -> resultOf(presented))
          .hasMessageContaining("its certificate is not that of the lease");
    }
  }

  @Test
  void callToAClientThatOpensNoConnectionIsUnavailableWhenItsLeaseStreamCloses() {
    try (var nodes = PeerNodes.start(1)) {
      Node worker = nodes.get(0);
      Node client = addClient(nodes, "laptop", worker.address());
      var asked = new CompletableFuture<Long>();
      var lease = nodes.grantLease(client, worker, asked::complete);
      var reply = register(worker).call(client.id(), new Text(""));
      var _ = asked.orTimeout(60, TimeUnit.SECONDS).join();

      lease.close();

      assertThatThrownBy(() -> resultOf(reply)).isInstanceOf(RuntimeFailure.Unavailable.class);
    }
  }
}
