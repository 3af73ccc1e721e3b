package io.cusinart.sharding.replication;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Storage;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.RaftSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The replicas of one node, and the way to those on other nodes. Thread-safe. */
final class ShardNode implements ShardRouter, AutoCloseable {

  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration STEP_INTERVAL = Duration.ofSeconds(1);
  private static final Duration DISK_RETRY = Duration.ofSeconds(3);
  private static final PeerProtocol.Limits LIMITS =
      new PeerProtocol.Limits(Duration.ofSeconds(5), 20_000, 16 << 20, 64L << 20);

  private final KernelServices node;
  private final ShardSettings settings;
  private final Supplier<ReplicatedStateMachine> machines;
  private final Map<Integer, ShardReplica> replicas = new ConcurrentHashMap<>();
  private final Map<Integer, Long> leaders = new ConcurrentHashMap<>();
  private final String name;
  private final Storage logs;
  private final PeerClient<ShardRequest, ShardReply> peers;
  private final Registration commands;
  private final TableAgreement table;
  private final ReplicaContext context;
  private final ShardKeeper keeper;
  private final Registration membership;
  private volatile Registration timer = () -> {};
  private volatile boolean closed;

  /** The reason why this node cannot use the shards, if its settings differ from the others'. */
  private volatile RuntimeFailure.@Nullable Invalid otherSpace;

  /** Used by the timer only, whose runs follow each other. */
  private long lastStepNanos;

  /** Opens the replicas that are on the disk. Blocks. */
  ShardNode(
      KernelServices node,
      String name,
      ShardSettings settings,
      Supplier<ReplicatedStateMachine> machines) {
    this.node = node;
    this.settings = settings;
    this.machines = machines;
    this.name = name;
    this.logs = storage(name);
    this.table = new TableAgreement(node, name, settings.space(), logs, this::openReplicas);
    Executor threads = node.scheduler()::execute;
    this.context =
        new ReplicaContext(
            table.member(),
            logs,
            storage(name + "-snapshots"),
            node.scheduler(),
            threads,
            settings,
            RaftSettings.DEFAULT,
            this::sendRaft);
    this.keeper = new ShardKeeper(table, settings);
    this.peers =
        node.peers()
            .register(
                new PeerProtocol<>(name, new ShardRequestCodec(), new ShardReplyCodec(), LIMITS),
                new Handler());
    this.commands = new ShardCommands(name, table, replicas).register(node.admin());
    this.membership = node.membership().onChange(this::onMembership);
    table.start();
    RuntimeFailure.Invalid wrong = otherSpace;
    if (wrong != null) {
      close();
      throw wrong;
    }
    tick();
  }

  private Storage storage(String service) {
    return node.storage(service).orElseGet(VolatileStorage::new);
  }

  /** Opens the replicas with which this node began, and those that it has got since. */
  private void openReplicas(ShardTable agreed) {
    if (agreed.shards() != settings.space().shards()) {
      otherSpace =
          new RuntimeFailure.Invalid(
              "[%s] has %d shards for ever, but the settings say %d; set them back to %d"
                  .formatted(name, agreed.shards(), settings.space().shards(), agreed.shards()));
      return;
    }
    Set<String> existing = logs.logs();
    for (int shard = 0; shard < agreed.shards(); shard++) {
      GroupConfiguration initial = initialMembersOf(shard);
      if (!initial.voters().isEmpty() || existing.contains(RaftJournal.nameOfTerms(shard))) {
        var _ = openReplica(shard, initial);
      }
    }
  }

  private ShardReplica openReplica(int shard, GroupConfiguration initial) {
    return replicas.computeIfAbsent(
        shard, _ -> new ShardReplica(shard, context, initial, machines.get()));
  }

  private void tick() {
    replicas.values().forEach(ShardReplica::tick);
    long now = node.scheduler().nanoTime();
    if (now - lastStepNanos >= STEP_INTERVAL.toNanos()) {
      lastStepNanos = now;
      keeper.takeSteps(node.membership().now(), replicas, now);
      replicas.forEach(this::reopenIfDiskWasFull);
    }
    if (!closed) {
      timer = node.scheduler().after(TICK, this::tick);
    }
  }

  @Override
  public void close() {
    closed = true;
    timer.close();
    membership.close();
    peers.close();
    commands.close();
    table.close();
    replicas.values().forEach(ShardReplica::close);
  }

  /** Reopens a replica that a full disk has stopped; it stops again while there is no space. */
  private void reopenIfDiskWasFull(int shard, ShardReplica stopped) {
    if (stopped.failure().orElse(null) instanceof RuntimeFailure.Unavailable
        && replicas.remove(shard, stopped)) {
      var _ =
          stopped
              .close()
              .thenRun(() ->
                  node.scheduler()
                      .after(DISK_RETRY, () -> openReplica(shard, initialMembersOf(shard))));
    }
  }

  private GroupConfiguration initialMembersOf(int shard) {
    return table
        .agreed()
        .map(each -> each.initialMembersOf(shard))
        .filter(each -> each.isVoter(table.member()))
        .orElse(GroupConfiguration.EMPTY);
  }

  // ---- the way to other nodes ----

  @Override
  public long leaderOf(int shard) {
    ShardReplica replica = replicas.get(shard);
    long own = replica == null ? 0 : replica.status().leader();
    return own != 0 ? own : leaders.getOrDefault(shard, 0L);
  }

  /** Returns the node that leads a shard, if it is known and there. */
  Optional<NodeId> leaderNodeOf(int shard) {
    long leader = leaderOf(shard);
    return leader == table.member()
        ? Optional.of(node.membership().now().self().id())
        : peerOf(leader).map(PeerId::id);
  }

  @Override
  public void onLeader(int shard, long member) {
    leaders.put(shard, member);
  }

  @Override
  public List<Long> membersOf(int shard) {
    ShardReplica replica = replicas.get(shard);
    if (replica != null && !replica.status().configuration().voters().isEmpty()) {
      return replica.status().configuration().voters();
    }
    return table.agreed().map(each -> each.initialMembersOf(shard).members()).orElse(List.of());
  }

  @Override
  public Optional<PeerId> peerOf(long member) {
    return table.peerOf(member);
  }

  @Override
  public CompletionStage<ShardReply> send(long member, ShardRequest request, Duration timeout) {
    RuntimeFailure.Invalid wrong = otherSpace;
    if (wrong != null) {
      return CompletableFuture.failedStage(wrong);
    }
    if (member == table.member()) {
      return receive(request);
    }
    return peerOf(member)
        .map(peer -> peers.call(peer, request, timeout))
        .orElseGet(() ->
            CompletableFuture.failedStage(
                new RuntimeFailure.Unavailable("its node is away", Duration.ofSeconds(1))));
  }

  private void sendRaft(long to, ShardRequest.Raft message) {
    peerOf(to).ifPresent(peer -> peers.send(peer, message));
  }

  private CompletionStage<ShardReply> receive(ShardRequest request) {
    return switch (request) {
      case ShardRequest.Execute(int shard, CommandBatch.Command command) ->
          replicaOr(shard, replica -> replica.execute(command));
      case ShardRequest.Query(int shard, byte[] query) ->
          replicaOr(shard, replica -> replica.query(query));
      case ShardRequest.Raft _ -> notLeader();
    };
  }

  private CompletionStage<ShardReply> replicaOr(
      int shard, Function<ShardReplica, CompletionStage<ShardReply>> action) {
    ShardReplica replica = replicas.get(shard);
    return replica == null ? notLeader() : action.apply(replica);
  }

  private static CompletionStage<ShardReply> notLeader() {
    return CompletableFuture.completedStage(new ShardReply.NotLeader(0));
  }

  private final class Handler implements PeerHandler<ShardRequest, ShardReply> {

    @Override
    public CompletionStage<ShardReply> onRequest(PeerId from, ShardRequest request) {
      return receive(request);
    }

    @Override
    public void onMessages(PeerId from, List<ShardRequest> messages) {
      for (ShardRequest each : messages) {
        if (each instanceof ShardRequest.Raft message) {
          int shard = message.shard();
          ShardReplica replica = replicas.get(shard);
          if (replica != null) {
            replica.receive(message);
          } else if (shard < settings.space().shards() && table.agreed().isPresent()) {
            // This node joins the group: it learns the members from the log.
            var _ =
                node.scheduler()
                    .after(Duration.ZERO, () -> openReplica(shard, GroupConfiguration.EMPTY));
          }
        }
      }
    }

    @Override
    public void onConnected(PeerId to) {
      table
          .memberOf(to)
          .ifPresent(member -> replicas.values().forEach(each -> each.onReconnected(member)));
    }
  }

  // ---- deaths ----

  /** Replaces leaders on suspected and removed nodes at once; a pre-vote guards against errors. */
  private void onMembership(MembershipView view) {
    for (NodeInfo each : view.nodes()) {
      if (each.state() == NodeState.SUSPECTED || each.state() == NodeState.DOWN) {
        table.memberOf(PeerId.of(each)).ifPresent(this::onMemberDied);
      }
    }
  }

  private void onMemberDied(long member) {
    replicas
        .values()
        .forEach(replica -> {
          ReplicaStatus status = replica.status();
          if (status.leader() == member) {
            long first =
                status.configuration().voters().stream()
                    .filter(voter -> voter != member)
                    .findFirst()
                    .orElse(0L);
            replica.onMemberDied(member, first == table.member());
          }
        });
  }
}
