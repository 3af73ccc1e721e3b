package io.cusinart.kvs;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.memory.Allowance;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.http.internal.ClientPort;
import io.cusinart.kvs.resp.RespServer;
import io.cusinart.kvs.resp.RespSettings;
import io.cusinart.kvs.resp.ServerFigures;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.StoreClient;
import io.cusinart.kvs.store.StoreMemory;
import io.cusinart.kvs.store.StoreStateMachine;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.client.ClusterWallClock;
import io.cusinart.sharding.internal.client.PendingWrites;
import io.cusinart.sharding.replication.RaftShards;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.SSLEngine;

/**
 * A key-value store on a node. The stores of all nodes of a cluster are one: every node accepts
 * every request, from any Redis client. Thread-safe.
 */
public final class KvsServer implements AutoCloseable {

  /** Name of the shards, and of their files. */
  static final String NAME = "kvs";

  /** The size of the logs of all shards together, which are in the heap until a snapshot. */
  private static final long LOG_BYTES = Math.min(192L << 20, Runtime.getRuntime().maxMemory() / 14);

  private static final String MEMORY_CHECK = "kvs";
  private static final String DISK_CHECK = "kvs-disk";

  private final ReplicatedShards shards;
  private final KvsClient client;
  private final RespServer server;
  private final List<Registration> registrations = new CopyOnWriteArrayList<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  private KvsServer(KernelServices node, ReplicatedShards shards, KvsSettings settings) {
    this.shards = requireNonNull(shards, "shards");
    boolean durable = node.storage(NAME).isPresent();
    var described = StoreDescription.of(node, settings, shards.count(), durable);
    Supplier<Allowance> allowance = StoreDescription.allowanceOn(node);
    Duration patience = settings.patience();
    var store =
        new StoreClient(
            shards, described.limits(), node.scheduler(), patience, Runnable::run, allowance);
    this.server =
        RespServer.start(
            store,
            respSettings(settings),
            tlsOf(node, settings.access()),
            new TreeMap<>(
                Map.of(
                    "node",
                    node.membership().now().self().toString(),
                    "shards",
                    Integer.toString(shards.count()),
                    ServerFigures.DURABLE,
                    Boolean.toString(durable))),
            node.metrics(),
            ClientPort.of(node, NAME));
    this.client = new KvsClient(store.withBlockingCallbacks(), described.keyBytes());
    registrations.add(() -> client.shutDown(PendingWrites.NODE_CLOSE_TIMEOUT));
    registrations.add(described.publish(node));
    registrations.add(
        node.metrics()
            .gauge(
                "cusinart_kvs_connections",
                "Open connections of Redis clients.",
                server::connections));
    registrations.add(node.admin().register(KvsCommands.SERVICE, new KvsCommands(client)));
    registrations.add(node.provide(KvsClient.class, client));
    registrations.add(node.beforeLeaving(this::close));
    registrations.add(StoreConnection.closeWithNode(client, node));
  }

  /**
   * Starts the store of this node. All nodes of the cluster do the same, with the same shards. The
   * data is in the node's data directory, or only in memory if it has none. Blocks while it is
   * read.
   *
   * @throws RuntimeFailure.Invalid if the port cannot be bound, or other machines could reach it
   *     without TLS
   */
  public static KvsServer start(KernelServices node, KvsSettings settings) {
    KvsServer server = startNamed(node, settings);
    server.registrations.add(node.addKeyOwners(server::ownerOf));
    return server;
  }

  /** Starts a store that answers {@code Target.ownerOf} only if the target names it. */
  static KvsServer startNamed(KernelServices node, KvsSettings settings) {
    requireSafe(settings.access());
    KvsSettings.Placement placement = settings.placement();
    var shards =
        ShardSettings.DEFAULT
            .withSpace(new HashSpace(placement.shards(), placement.replicas()))
            .withReplaceAfter(placement.replaceAfter())
            .withSnapshotBytes(Math.clamp(LOG_BYTES / placement.shards(), 64 << 10, 64 << 20))
            .withTimeout(settings.patience());
    var replicas = new ReplicaGauges(StoreDescription.allowanceOn(node));
    var clock = new ClusterWallClock(node);
    var opened =
        RaftShards.openNamed(
            node, NAME, shards, () -> replicas.newStateMachine(clock), StoreStateMachine.VERSION);
    KvsServer server = start(node, opened, settings);
    server.registrations.add(node.addKeyOwners(NAME, server::ownerOf));
    server.registrations.addAll(replicas.register(node.metrics()));
    server.registrations.add(
        node.addHealthCheck(MEMORY_CHECK, () -> checkMemory(server.client.store(), replicas)));
    server.registrations.add(
        node.addHealthCheck(DISK_CHECK, () -> checkDisks(server.client.store())));
    return server;
  }

  /** Returns the leader of a key's shard, which its hash tag decides if it has one. */
  private Optional<NodeId> ownerOf(String key) {
    return shards instanceof RaftShards raft
        ? raft.leaderOf(client.store().shardOf(Bytes.of(key)))
        : Optional.empty();
  }

  void setMaxConnections(int limit) {
    server.setMaxConnections(limit);
  }

  private static Optional<HealthIssue> checkDisks(StoreClient store) {
    return IntStream.range(0, store.count())
        .mapToObj(store::findDiskShortage)
        .flatMap(Optional::stream)
        .findFirst()
        .map(text -> HealthIssue.warns(DISK_CHECK, "the key-value store refuses writes: " + text));
  }

  /** Queries the leaders only if a local replica is nearly full. */
  private static Optional<HealthIssue> checkMemory(StoreClient store, ReplicaGauges replicas) {
    if (!StoreMemory.isNearlyFull(replicas.largestBytes(), store.shardLimitBytes())) {
      return Optional.empty();
    }
    return store
        .findWarning(BlockingKvsClient.await(store.memory()))
        .map(text -> HealthIssue.warns(MEMORY_CHECK, text));
  }

  /**
   * Starts a store on these shards, which it closes at its end. Blocks until its port is bound.
   *
   * @throws RuntimeFailure.Invalid if the port cannot be bound, or other machines could reach it
   *     without TLS
   */
  public static KvsServer start(
      KernelServices node, ReplicatedShards shards, KvsSettings settings) {
    try {
      requireSafe(settings.access());
      return new KvsServer(node, shards, settings);
    } catch (RuntimeException failure) {
      shards.close();
      throw failure;
    }
  }

  private static RespSettings respSettings(KvsSettings settings) {
    return new RespSettings(
        settings.access().host(),
        settings.access().port(),
        settings.access().password(),
        settings.limits().keyBytes(),
        settings.limits().valueBytes(),
        settings.connections().most(),
        settings.connections().stallTimeout());
  }

  private static void requireSafe(KvsSettings.Access access) {
    if (!access.tls() && !isLoopback(access.host())) {
      throw new RuntimeFailure.Invalid(
          "cusinart.kvs.host is [%s], which other machines can reach; set cusinart.kvs.tls to true, or use 127.0.0.1"
              .formatted(access.host()));
    }
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException _) {
      return false;
    }
  }

  /** Returns a supplier of engines for new connections; empty without TLS. */
  private static Optional<Supplier<SSLEngine>> tlsOf(
      KernelServices node, KvsSettings.Access access) {
    if (!access.tls()) {
      return Optional.empty();
    }
    if (node.newServerTls().isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "cusinart.kvs.tls needs a certificate: make one with `cusinart ca`, and name it with --tls DIR");
    }
    return Optional.of(() -> {
      SSLEngine engine = node.newServerTls().orElseThrow();
      if (!access.password().isEmpty()) {
        // A client without a certificate sends the password instead.
        engine.setWantClientAuth(true);
      }
      return engine;
    });
  }

  /** Returns the address for Redis clients. */
  public InetSocketAddress address() {
    return server.address();
  }

  /** Returns a client for programs in this JVM. It is valid until this server is closed. */
  public KvsClient client() {
    return client;
  }

  /**
   * Disconnects all clients and stops the replicas of this node. Blocks for a few seconds at most.
   * Called by the node when that is closed; further calls do nothing.
   */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      registrations.forEach(Registration::close);
      server.close();
      shards.close();
    }
  }
}
