package io.cusinart.log.internal.client;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.plugins.ServiceLookup;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.support.retries.Polling;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogStateMachine;
import io.cusinart.log.v1.LogProto.GetServersResponse;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.client.ClusterWallClock;
import io.cusinart.sharding.replication.RaftShards;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * The shards of the commit log on one node, and the protocol by which nodes learn of each other's
 * servers and settings. Thread-safe.
 */
public final class LogConnection implements AutoCloseable {

  /** The name of the service, of its shards and of their directory. */
  public static final String NAME = "log";

  private static final Duration FIND_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_AFTER = Duration.ofMillis(200);
  private static final int SNAPSHOT_BYTES = 64 << 20;

  /** The request for a {@link Description}. */
  record Request() {}

  /**
   * A node's answer.
   *
   * @param address its port for HTTP and gRPC as {@code HOST:PORT}; empty if it has none yet
   */
  record Description(int shards, int replicas, String address) {}

  private static final PeerProtocol<Request, Description> PROTOCOL =
      PeerProtocol.of(
          "log-description", RecordCodec.of(Request.class), RecordCodec.of(Description.class));

  private final KernelServices node;
  private final RaftShards shards;
  private final LogClient client;
  private final PeerClient<Request, Description> peers;
  private volatile Description own;
  private volatile boolean closed;

  private LogConnection(KernelServices node, ShardSettings settings, long minFreeBytes) {
    this.node = node;
    var clock = new ClusterWallClock(node);
    // A replica may start before its shards have been returned.
    var version = new AtomicReference<IntSupplier>(() -> 0);
    NodeMemory memory = NodeMemory.of(node);
    this.shards =
        RaftShards.openNamed(
            node,
            NAME,
            settings,
            () ->
                new LogStateMachine(
                    clock,
                    minFreeBytes,
                    () -> version.get().getAsInt(),
                    () -> memory.allowanceOf(NAME)),
            LogStateMachine.VERSION);
    version.set(shards::commonVersion);
    this.client = new LogClient(shards, node.scheduler(), node.metrics());
    this.own = new Description(settings.space().shards(), settings.space().replicas(), "");
    this.peers = node.peers().register(PROTOCOL, (_, _) -> CompletableFuture.completedStage(own));
  }

  /** Opens the replicas of a worker. Blocks. */
  public static LogConnection ofWorker(KernelServices node, LogServiceSettings settings) {
    var connection =
        new LogConnection(
            node,
            ShardSettings.DEFAULT
                .withSpace(new HashSpace(settings.shards(), settings.replicas()))
                .withSnapshotBytes(SNAPSHOT_BYTES)
                .withReplaceAfter(settings.replaceAfter()),
            settings.minFreeBytes());
    connection.numberDefaultLog();
    return connection;
  }

  /** Gives the default log of a new store its number before a client asks for it. */
  private void numberDefaultLog() {
    if (!closed) {
      var _ =
          client
              .describe(LogStateMachine.DEFAULT_LOG)
              .whenComplete((_, failed) -> {
                if (failed != null && LogFailure.of(failed).isTransient() && !closed) {
                  var _ = node.scheduler().after(RETRY_AFTER, this::numberDefaultLog);
                }
              });
    }
  }

  /** Connects a client node, with the settings of the first worker that replies. Blocks. */
  public static LogConnection ofClient(KernelServices node) {
    Description found = find(node);
    return new LogConnection(
        node, ShardSettings.DEFAULT.withSpace(new HashSpace(found.shards, found.replicas)), 0);
  }

  public static boolean isWorker(KernelServices node) {
    return self(node.membership().now()).map(NodeInfo::worker).orElse(false);
  }

  private static Optional<NodeInfo> self(MembershipView view) {
    return view.nodes().stream().filter(each -> PeerId.of(each).equals(view.self())).findFirst();
  }

  private static Description find(KernelServices node) {
    var refusal = new RuntimeFailure.Invalid("this node is a client");
    try (var workers =
        node.peers().register(PROTOCOL, (_, _) -> CompletableFuture.failedStage(refusal))) {
      var lookup = new ServiceLookup();
      return Polling.until(
              FIND_TIMEOUT,
              RETRY_AFTER,
              () -> {
                for (PeerId each : node.membership().now().others()) {
                  try {
                    return Optional.of(Stages.join(workers.call(each, new Request())));
                  } catch (RuntimeFailure failure) {
                    lookup.recordFailure(each, failure);
                  }
                }
                return Optional.empty();
              })
          .orElseThrow(() ->
              lookup.toFailure(
                  node.membership().now(),
                  "a commit log",
                  "start the nodes with `cusinart log serve`, or with --service log",
                  RETRY_AFTER));
    }
  }

  public LogClient client() {
    return client;
  }

  /** Lets other nodes name this one's server: by the node's host, if it listens on all. */
  public void advertise(InetSocketAddress address) {
    String host =
        self(node.membership().now())
            .filter(_ -> address.getAddress().isAnyLocalAddress())
            .map(each -> HostPort.of(each.address()).host())
            .orElse(address.getHostString());
    own =
        new Description(own.shards, own.replicas, new HostPort(host, address.getPort()).toString());
  }

  /** Lists the servers that reply, in the order of their names. */
  public CompletionStage<GetServersResponse> servers(String log) {
    Optional<NodeId> leader = shards.leaderOf(client.shardOf(log));
    var found = new ConcurrentSkipListMap<String, Description>();
    found.put(node.membership().now().self().id().value(), own);
    var calls = new ArrayList<CompletableFuture<?>>();
    for (PeerId each : node.membership().now().trustedOthers()) {
      calls.add(
          peers
              .call(each, new Request())
              .handle((reply, _) -> reply == null ? null : found.put(each.id().value(), reply))
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          GetServersResponse.Builder servers = GetServersResponse.newBuilder();
          found.values().removeIf(each -> each.address.isEmpty());
          found.forEach((name, each) ->
              servers
                  .addServersBuilder()
                  .setId(name)
                  .setRpcAddr(each.address)
                  .setIsLeader(leader.filter(id -> id.value().equals(name)).isPresent()));
          return servers.build();
        });
  }

  /** Returns whether this node knows a leader of each shard. */
  public boolean isServing() {
    return IntStream.range(0, shards.count()).allMatch(each -> shards.leaderOf(each).isPresent());
  }

  @Override
  public void close() {
    closed = true;
    peers.close();
    shards.close();
  }
}
