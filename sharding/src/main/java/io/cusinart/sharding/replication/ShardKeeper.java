package io.cusinart.sharding.replication;

import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.internal.directory.Epochs;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ReplicaMessage;
import io.cusinart.sharding.internal.replica.ReplicaStatus;
import io.cusinart.sharding.internal.replica.ShardReplica;
import io.cusinart.sharding.raft.RaftMember;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the replicas of this node, and the groups that it leads, to the {@link ShardAssignment}.
 * Called by one thread at a time.
 */
final class ShardKeeper {

  private static final Logger LOG = LoggerFactory.getLogger(ShardKeeper.class);

  private final MemberDirectory directory;
  private final ShardAssignment assignment;
  private final LocalReplicas replicas;
  private final RemovalChecks checks;
  private final SteadyFollowers followers = new SteadyFollowers();

  ShardKeeper(
      MemberDirectory directory,
      ShardAssignment assignment,
      LocalReplicas replicas,
      RemovalChecks checks) {
    this.directory = directory;
    this.assignment = assignment;
    this.replicas = replicas;
    this.checks = checks;
  }

  /** Takes at most one step in each group. */
  void takeSteps(HashSpace space, long nowNanos) {
    for (int shard = 0; shard < space.shards(); shard++) {
      ReplicaStatus status = replicas.statusOf(shard);
      followers.observe(status.lags().keySet(), status.following(), nowNanos);
    }
    followers.retainAll(assignment.serving());
    for (int shard = 0; shard < space.shards(); shard++) {
      ShardReplica replica = replicas.get(shard);
      PartitionTable.Row row = directory.table().rowOf(shard);
      if (replica != null) {
        takeStep(shard, replica, row, space, nowNanos);
      } else if (row.includes(directory.self())) {
        replicas.openLater(shard);
      }
    }
  }

  private void takeStep(
      int shard, ShardReplica replica, PartitionTable.Row row, HashSpace space, long nowNanos) {
    ReplicaStatus status = replica.status();
    List<Long> owners = assignment.ownersOf(shard);
    if (Epochs.startOf(row.term()) > status.term() || hasMovedAway(row, owners)) {
      replica.tell(new ReplicaMessage.Retire(row));
    }
    if (status.leads()) {
      var plan =
          new GroupPlan(
              replica.member(),
              status.configuration(),
              status.lagsOfFollowing(),
              owners,
              assignment.serving(),
              space.replicas(),
              assignment.departingFrom(shard));
      GroupPlan paced =
          replica.isInUse() ? plan.awaiting(member -> !followers.isSteady(member, nowNanos)) : plan;
      paced
          .next()
          .flatMap(step -> losesNoFile(shard, paced, step) ? Optional.of(step) : paced.transfer())
          .ifPresent(step -> carryOut(shard, step, replica, status));
    } else if (status.leader() == RaftMember.NOBODY
        && owners.indexOf(directory.self()) == 0
        && assignment.serving().containsAll(owners)) {
      replica.tell(ReplicaMessage.Signal.CAMPAIGN_ONCE);
    }
  }

  /** Returns false while a step would remove a running voter whose files may still be needed. */
  private boolean losesNoFile(int shard, GroupPlan plan, GroupPlan.Step step) {
    return plan.voterRemovedBy(step)
        .filter(voter -> directory.peerOf(voter) != null && checks.isNeededFor(shard))
        .map(voter -> checks.poll(shard, plan.configuration(), voter))
        .map(RemovalCheck.Passed.class::isInstance)
        .orElse(true);
  }

  /**
   * Returns whether a shard is complete on other nodes, so that not even a recovery needs this one.
   */
  private boolean hasMovedAway(PartitionTable.Row row, List<Long> owners) {
    return !row.includes(directory.self())
        && !owners.contains(directory.self())
        && assignment.serving().containsAll(row.members().voters());
  }

  private void carryOut(
      int shard, GroupPlan.Step step, ShardReplica replica, ReplicaStatus plannedFor) {
    LOG.debug("Shard [{}]: {}", shard, step);
    switch (step) {
      case GroupPlan.ChangeMembers(var next) ->
          replica.tell(new ReplicaMessage.ChangeMembers(plannedFor.configuration(), next));
      case GroupPlan.TransferLeadership(long to) ->
          replica.tell(
              new ReplicaMessage.TransferLeadership(
                  to, !assignment.serving().contains(directory.self())));
    }
  }

  /** Returns whether this node has handed over all that others can take from it. */
  boolean isHandedOver(HashSpace space) {
    return IntStream.range(0, space.shards()).noneMatch(shard -> isNeeded(shard, space));
  }

  private boolean isNeeded(int shard, HashSpace space) {
    PartitionTable.Row row = directory.table().rowOf(shard);
    List<Long> owners = assignment.ownersOf(shard);
    List<Long> voters = row.members().voters();
    long staying = voters.stream().filter(assignment.serving()::contains).count();
    boolean moves = owners.size() == space.replicas() && assignment.serving().containsAll(owners);
    boolean leads = row.leader() == directory.self() || replicas.statusOf(shard).leads();
    return voters.contains(directory.self()) && (moves || (leads && staying * 2 > voters.size()));
  }

  /**
   * Replaces the leaders on nodes that are suspected or gone; a pre-vote guards against errors.
   * Thread-safe.
   */
  void replaceDeadLeaders(MembershipView view) {
    List<PeerId> trusted = view.trustedOthers();
    for (int shard = 0; shard < directory.table().rows().size(); shard++) {
      ShardReplica replica = replicas.get(shard);
      long member = replicas.statusOf(shard).leader();
      if (replica != null && member != RaftMember.NOBODY && !isTrusted(member, trusted)) {
        List<Long> others = replica.status().configuration().without(member).voters();
        boolean first = !others.isEmpty() && others.get(shard % others.size()) == directory.self();
        replica.tell(new ReplicaMessage.MemberDied(member, first));
      }
    }
  }

  private boolean isTrusted(long member, List<PeerId> trusted) {
    PeerId peer = directory.peerOf(member);
    return member == directory.self() || (peer != null && trusted.contains(peer));
  }
}
