package io.cusinart.sharding.replication;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forms the group of a shard anew from this node's replica, after the loss of a majority.
 * Thread-safe.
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
    if (replica == null || replica.failure().isPresent()) {
      throw new RuntimeFailure.Unavailable(
          "the replica of shard %d does not run on this node; see `cusinart status`"
              .formatted(shard),
          POLL_INTERVAL);
    }
    long knownTerm = directory.table().rowOf(shard).term();
    replica.withRaft(raft -> {
      LOG.warn(
          "Shard [{}] of [{}] has lost a majority of its replicas and {}",
          shard,
          context.name(),
          raft.lastIndex() == 0
              ? "begins empty"
              : "is formed anew from this node's; what was written after its entry "
                  + raft.lastIndex()
                  + " is lost");
      raft.forceNewGroup(Epochs.next(Math.max(knownTerm, raft.term()), replica.member()));
    });
    var result = new CompletableFuture<ShardStatus>();
    completeWhenLeading(shard, context.scheduler().nanoTime() + TIMEOUT.toNanos(), result);
    return result;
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

  private void completeWhenLeading(
      int shard, long deadlineNanos, CompletableFuture<ShardStatus> result) {
    if (replicas.statusOf(shard).leads()) {
      result.complete(inspector.describe(shard));
    } else if (context.scheduler().nanoTime() - deadlineNanos > 0) {
      result.completeExceptionally(
          new RuntimeFailure.Indeterminate(
              "shard %d has no leader yet; see `cusinart shards`".formatted(shard)));
    } else {
      var _ =
          context
              .scheduler()
              .after(POLL_INTERVAL, () -> completeWhenLeading(shard, deadlineNanos, result));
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
      replica.discard();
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
