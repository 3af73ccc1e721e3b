package io.cusinart.core.peers;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.ClusterMembership;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.SilentChannel;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Nodes with peer protocols over real connections, whose membership the test decides. */
final class PeerNodes implements AutoCloseable {

  /** The way in which the first node reaches the others. */
  enum Route {
    DIRECT,
    /** The others are thin clients of the first node. */
    REVERSE,
    /** The first node is a thin client that reaches only one further worker. */
    RELAYED
  }

  /** A node without actors and tasks. */
  record Node(
      NodeInfo info,
      StreamManager streams,
      NodeManager nodes,
      ClusterMembership membership,
      NodePeers peers) {

    PeerId id() {
      return PeerId.of(info);
    }

    HostPort address() {
      return HostPort.of(info.address());
    }

    /** Returns the address of another node in the view of this one. */
    HostPort addressOf(Node other) {
      return membership.now().nodes().stream()
          .filter(each -> each.incarnation() == other.info.incarnation())
          .map(each -> HostPort.of(each.address()))
          .findFirst()
          .orElseThrow();
    }

    /** Returns the description of this node with another port. */
    NodeInfo at(int port) {
      return new NodeInfo(
          info.id(),
          info.incarnation(),
          "127.0.0.1:" + port,
          Set.of(),
          info.worker(),
          NodeState.UP);
    }
  }

  /** The system's time; each timer is a task of the JDK's shared timer. */
  private record SystemTimers(BooleanSupplier fires) implements Scheduler {

    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
      return System.currentTimeMillis();
    }

    @Override
    public Registration after(Duration delay, Runnable action) {
      var closed = new AtomicBoolean();
      CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS)
          .execute(() -> {
            if (!closed.get() && fires.getAsBoolean()) {
              action.run();
            }
          });
      return () -> closed.set(true);
    }

    @Override
    public Optional<Duration> clockSkew(Duration limit) {
      return Optional.empty();
    }
  }

  static final TransportSettings TRANSPORT = NodeSettings.defaults().kernel().transport();

  private static final int LEASE_MAGIC = 1;

  private final Function<String, Optional<TlsIdentity>> identities;
  private final Socket unused = new Socket();
  private final List<Node> nodes = new ArrayList<>();
  private volatile boolean timersFire = true;

  private PeerNodes(Function<String, Optional<TlsIdentity>> identities) {
    this.identities = identities;
  }

  /** Starts nodes named node-1, node-2, …, which know each other as members. */
  static PeerNodes start(int count) {
    return start(count, _ -> Optional.empty());
  }

  /** Starts nodes with these TLS identities, found by the nodes' names. */
  static PeerNodes start(int count, Function<String, Optional<TlsIdentity>> identities) {
    var all = new PeerNodes(identities);
    for (int i = 1; i <= count; i++) {
      all.add("node-" + i, 0);
    }
    return all;
  }

  /** Starts nodes named node-1, node-2, …, of which the first reaches the others in this way. */
  static PeerNodes start(int count, Route route) {
    PeerNodes all = start(count);
    List<Node> others = List.copyOf(all.nodes.subList(1, count));
    switch (route) {
      case DIRECT -> {}
      case REVERSE -> others.forEach(each -> all.makeThin(each, all.get(0)));
      case RELAYED -> {
        Node relay = all.create("relay", 0, true, TRANSPORT);
        all.nodes.forEach(each -> introduce(each.info(), relay));
        all.get(0).streams().relayThrough(List.of(relay.address()));
        others.forEach(each -> all.hide(each, all.get(0)));
      }
    }
    return all;
  }

  /** Gives a node a lease at a worker, which can no longer connect to it. */
  void makeThin(Node client, Node worker) {
    var _ = client.streams().relayThrough(List.of(worker.address()));
    var _ =
        grantLease(
            client,
            worker,
            token -> client.streams().openReverse(worker.id(), worker.address(), token));
  }

  /** Opens a stream as the client's lease, and passes the worker's tokens to a consumer. */
  StreamManager.Registration grantLease(Node client, Node worker, LongConsumer tokens) {
    listAsThin(client, worker);
    var lease = new CompletableFuture<StreamManager.Registration>();
    try (var _ =
        worker
            .streams()
            .registerHandler(
                LEASE_MAGIC,
                (stream, _) -> {
                  lease.complete(worker.streams().reachInReverse(client.id(), stream, tokens));
                  return SilentChannel.on(stream);
                })) {
      client
          .streams()
          .negotiateWith(
              worker.id(), client.addressOf(worker), LEASE_MAGIC, new byte[0], SilentChannel::on)
          .toCompletableFuture()
          .join();
      return lease.join();
    }
  }

  /** Makes a node a thin client with an unusable address in the view of {@code viewer}. */
  void listAsThin(Node client, Node viewer) {
    viewer.nodes().registerThin(client.at(closedPort()), Set.of(), Duration.ofSeconds(20));
  }

  /** Gives a node an address that refuses connections, in the view of {@code viewer}. */
  void hide(Node hidden, Node viewer) {
    introduce(hidden.at(closedPort()), viewer);
  }

  /** Returns a port that is bound, so that nothing else listens there. */
  private int closedPort() {
    try {
      if (!unused.isBound()) {
        unused.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      }
      return unused.getLocalPort();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Starts a worker at this port, and makes it and the others members for each other. */
  Node add(String name, int port) {
    return introduceToAll(create(name, port, true, TRANSPORT));
  }

  /** Starts a node with these settings, and makes it and the others members for each other. */
  Node add(String name, boolean worker, TransportSettings settings) {
    return introduceToAll(create(name, 0, worker, settings));
  }

  private Node introduceToAll(Node node) {
    for (Node each : nodes) {
      introduce(each.info(), node);
      introduce(node.info(), each);
    }
    return node;
  }

  private Node create(String name, int port, boolean worker, TransportSettings settings) {
    long incarnation = 1_000L + nodes.size();
    var streams = StreamManager.start(settings, "127.0.0.1", port, identities.apply(name));
    var info =
        new NodeInfo(
            new NodeId(name),
            incarnation,
            "127.0.0.1:" + streams.address().getPort(),
            Set.of(),
            worker,
            NodeState.UP);
    var known = new NodeManager();
    var membership = new ClusterMembership(new PeerId(info.id(), 0), known, () -> 0);
    membership.startIncarnation(PeerId.of(info));
    streams.useMembership(membership, membership::isThin);
    var node =
        new Node(
            info,
            streams,
            known,
            membership,
            new NodePeers(streams, membership, new SystemTimers(() -> timersFire)));
    nodes.add(node);
    return node;
  }

  /** Makes {@code other} a member in the view of {@code node}. */
  static void introduce(NodeInfo other, Node node) {
    node.nodes().enrol(other.incarnation());
    node.nodes().register(other, "");
  }

  /** Drops all timers that end from now on. */
  void stopTimers() {
    timersFire = false;
  }

  Node get(int index) {
    return nodes.get(index);
  }

  @Override
  public void close() {
    nodes.forEach(each -> each.streams().close());
    try {
      unused.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
