package io.cusinart.sharding.replication;

import io.cusinart.sharding.internal.client.ShardRouter;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ReplicaStatus;
import io.cusinart.sharding.raft.RaftMember;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Keeps a started node from being ready until each of its replicas has caught up once, so that a
 * rolling restart does not stop the next node too early.
 *
 * <p>A shard that cannot catch up, because it has no leader, counts only for {@link #GRACE_PERIOD}.
 * Otherwise nodes that are started one after another would wait for each other. One thread at a
 * time updates; any may read.
 */
final class CatchUp {

  private static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

  private final MemberDirectory directory;
  private final ShardAssignment assignment;
  private final ShardInspector inspector;
  private final LocalReplicas replicas;
  private final ShardRouter router;

  /** The shards that have not caught up. */
  private final Map<Integer, Progress> behind = new TreeMap<>();

  private final int shards;
  private boolean started;
  private volatile int blocking;

  /**
   * The state of a shard at the previous update.
   *
   * @param target the commit index that its leader had announced; 0 if none
   * @param copyingNanos the last time at which it was able to catch up
   */
  private record Progress(long target, long copyingNanos) {}

  CatchUp(
      int shards,
      MemberDirectory directory,
      ShardAssignment assignment,
      ShardInspector inspector,
      LocalReplicas replicas,
      ShardRouter router) {
    this.shards = shards;
    this.blocking = shards;
    this.directory = directory;
    this.assignment = assignment;
    this.inspector = inspector;
    this.replicas = replicas;
    this.router = router;
  }

  void update(long now) {
    if (!started) {
      started = true;
      IntStream.range(0, shards).forEach(shard -> behind.put(shard, new Progress(0, now)));
    }
    behind.entrySet().removeIf(each -> hasCaughtUp(each.getKey(), each.getValue().target()));
    behind.replaceAll((shard, before) ->
        new Progress(router.leaderCommitOf(shard), isCopying(shard) ? now : before.copyingNanos()));
    behind
        .entrySet()
        .removeIf(each -> !isInGracePeriod(each.getValue(), now) && !mayBeHeld(each.getKey()));
    blocking =
        (int)
            behind.entrySet().stream()
                .filter(each -> mayBeHeld(each.getKey()) && isInGracePeriod(each.getValue(), now))
                .count();
  }

  private static boolean isInGracePeriod(Progress progress, long now) {
    return now - progress.copyingNanos() < GRACE_PERIOD.toNanos();
  }

  private boolean hasCaughtUp(int shard, long target) {
    ReplicaStatus own = replicas.statusOf(shard);
    return own.leads()
        || replicas.faultOf(shard).isPresent() // Waits for an operator, which a warning reports.
        || (target > 0
            && own.commitIndex() >= target
            && own.last().term() == own.term()
            && own.configuration().isVoter(directory.self()));
  }

  private boolean isCopying(int shard) {
    PartitionTable.Row group = inspector.groupOf(shard);
    // A replica that replays a long log has not published its leader yet.
    boolean replaying =
        router.leaderCommitOf(shard) > replicas.statusOf(shard).commitIndex()
            && !inspector.isLost(shard);
    return (group.leader() != RaftMember.NOBODY || replaying)
        && group.includes(directory.self())
        && inspector.isPresent(directory.self());
  }

  /** Returns false if a shard is known to work on other nodes, and to stay there. */
  private boolean mayBeHeld(int shard) {
    PartitionTable.Row group = inspector.groupOf(shard);
    return group.leader() == RaftMember.NOBODY
        || group.includes(directory.self())
        || !assignment.serving().contains(directory.self())
        || assignment.ownersOf(shard).contains(directory.self());
  }

  /** Returns the reason why the node is not ready, if there is one. */
  Optional<String> findDelay() {
    int count = blocking;
    return count == 0
        ? Optional.empty()
        : Optional.of(
            "%s of %s shards have not caught up since this node started; wait before you stop another node"
                .formatted(count, shards));
  }
}
