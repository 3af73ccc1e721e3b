package io.cusinart.sharding.replication;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.TableAgreement;
import io.cusinart.sharding.internal.replica.CommandId;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ReplicaConflict;
import io.cusinart.sharding.internal.replica.ReplicaContext;
import io.cusinart.sharding.internal.replica.ReplicaFault;
import io.cusinart.sharding.internal.replica.ReplicaMessage;
import io.cusinart.sharding.internal.replica.ShardReplica;
import io.cusinart.sharding.raft.RaftMember;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forms the group of a shard anew from this node's replica, after the loss of a majority, and
 * resolves each {@link ReplicaFault} as an operator decides. Thread-safe.
 */
final class ShardRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(ShardRecovery.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Time for which a shard in memory must have been lost, so that all nodes see the same. */
  private static final Duration STABLE_AFTER = Duration.ofSeconds(2);

  private final ReplicaContext context;
  private final MemberDirectory directory;
  private final ShardInspector inspector;
  private final LocalReplicas replicas;
  private final Map<Integer, Long> lostSince = new ConcurrentHashMap<>();

  ShardRecovery(
      ReplicaContext context,
      MemberDirectory directory,
      ShardInspector inspector,
      LocalReplicas replicas) {
    this.context = context;
    this.directory = directory;
    this.inspector = inspector;
    this.replicas = replicas;
  }

  /**
   * Makes this node the only member of a shard; others are added as usual. The stage completes when
   * it leads. May block.
   *
   * @throws RuntimeFailure.Invalid if there is no such shard, or it has a majority
   */
  CompletionStage<ShardStatus> recover(int shard) {
    requireLost(shard);
    replicas.open(shard, Runnable::run);
    ShardReplica replica = replicas.get(shard);
    if (replica == null || (replica.failure().isPresent() && !replica.isSuperseded())) {
      throw new RuntimeFailure.Unavailable(
          "the replica of shard %d does not run on this node; see `cusinart status`"
              .formatted(shard),
          POLL_INTERVAL);
    }
    long knownTerm = directory.table().rowOf(shard).term();
    replica.tell(new ReplicaMessage.Recover(knownTerm));
    return await(shard, () -> replica.status().leads(), "has no leader yet");
  }

  /** Returns the replicas of this node that wait for {@link #skip} or {@link #discard}. */
  List<ReplicaFault> faults() {
    return replicas.faults();
  }

  /**
   * Has the group skip a command. The stage completes when this node's replica is past it.
   *
   * @throws RuntimeFailure.Invalid unless this node's replica has failed at that command
   */
  CompletionStage<ShardStatus> skip(int shard, CommandId command) {
    ShardReplica replica = replicas.get(shard);
    if (replica == null || !waitsAt(replica, command)) {
      throw new RuntimeFailure.Invalid(
          String.format(
              Locale.ROOT,
              "shard %d of [%s] does not wait at command %d of entry %d on this node; nothing was changed",
              shard,
              context.name(),
              command.position(),
              command.entry()));
    }
    LOG.warn(
        "An operator asks shard [{}] of [{}] to skip command [{}] of entry [{}]",
        shard,
        context.name(),
        command.position(),
        command.entry());
    replica.tell(
        new ReplicaMessage.Skip(command, context.scheduler().nanoTime() + TIMEOUT.toNanos()));
    return await(
        shard,
        () -> !waitsAt(replica, command) && replica.failure().isEmpty(),
        "has not skipped the command yet, which needs a majority of its replicas");
  }

  private static boolean waitsAt(ShardReplica replica, CommandId command) {
    return replica.fault().filter(each -> command.equals(each.command())).isPresent();
  }

  /**
   * Deletes this node's replica after a {@link ReplicaConflict}; it is then copied from the group.
   *
   * @throws RuntimeFailure.Invalid if there is no conflict, or no leader to copy from
   */
  CompletionStage<ShardStatus> discard(int shard) {
    ShardReplica replica = replicas.get(shard);
    if (replica == null
        || !(replica.failure().orElse(null) instanceof ReplicaConflict)
        || inspector.groupOf(shard).leader() == RaftMember.NOBODY) {
      throw new RuntimeFailure.Invalid(
          String.format(
              Locale.ROOT,
              "shard %d of [%s] has no conflicting replica on this node, or no leader to copy from; nothing was changed",
              shard,
              context.name()));
    }
    replica.tell(ReplicaMessage.Signal.DISCARD_CONFLICT);
    return await(shard, () -> !replica.equals(replicas.get(shard)), "still has its replica here");
  }

  private void requireLost(int shard) {
    int count = directory.table().rows().size();
    if (shard < 0 || shard >= count) {
      throw new RuntimeFailure.Invalid(
          "[%s] has no shard %d; its shards are 0 to %d"
              .formatted(context.name(), shard, count - 1));
    }
    if (!directory.isWorker() || !inspector.isLost(shard)) {
      throw new RuntimeFailure.Invalid(
          "shard %d of [%s] has a majority of its replicas, or this node is no worker; nothing was changed"
              .formatted(shard, context.name()));
    }
  }

  private CompletionStage<ShardStatus> await(int shard, BooleanSupplier done, String otherwise) {
    var result = new CompletableFuture<Void>();
    long deadlineNanos = context.scheduler().nanoTime() + TIMEOUT.toNanos();
    poll(done, deadlineNanos, "shard " + shard + " " + otherwise, result);
    return result.thenApply(_ -> inspector.describe(shard));
  }

  private void poll(
      BooleanSupplier done, long deadlineNanos, String problem, CompletableFuture<Void> result) {
    if (done.getAsBoolean()) {
      result.complete(null);
    } else if (context.scheduler().nanoTime() - deadlineNanos > 0) {
      result.completeExceptionally(
          new RuntimeFailure.Indeterminate(problem + "; see `cusinart shards`"));
    } else {
      var _ =
          context
              .scheduler()
              .after(POLL_INTERVAL, () -> poll(done, deadlineNanos, problem, result));
    }
  }

  /**
   * Lets shards in memory begin empty if most of their nodes have been restarted: no operator could
   * bring those replicas back.
   */
  void recoverVolatile(long nowNanos) {
    for (int shard = 0; shard < directory.table().rows().size(); shard++) {
      if (!inspector.isLost(shard) || !isResponsibleFor(shard)) {
        lostSince.remove(shard);
      } else if (nowNanos - lostSince.computeIfAbsent(shard, _ -> nowNanos)
          >= STABLE_AFTER.toNanos()) {
        beginEmpty(shard);
      }
    }
  }

  /** Deletes this node's replica, which may be stale, and forms the group anew at a later call. */
  private void beginEmpty(int shard) {
    ShardReplica replica = replicas.get(shard);
    if (replica == null) {
      replicas.openLater(shard);
    } else if (replica.status().last().index() > 0) {
      replica.tell(ReplicaMessage.Signal.DISCARD);
    } else if (replica.failure().isEmpty()) {
      lostSince.remove(shard);
      var _ = recover(shard);
    }
  }

  /**
   * Returns whether no majority can return, and this is the first survivor, or else the first node.
   */
  private boolean isResponsibleFor(int shard) {
    List<Long> voters = inspector.groupOf(shard).members().voters();
    List<Long> survivors = voters.stream().filter(each -> !directory.isReplaced(each)).toList();
    Collection<Long> candidates = survivors.isEmpty() ? directory.members() : survivors;
    return survivors.size() * 2 <= voters.size()
        && voters.stream().allMatch(TableAgreement::isVolatile)
        && (survivors.isEmpty() || survivors.contains(directory.self()))
        && candidates.stream().allMatch(each -> each >= directory.self());
  }
}
