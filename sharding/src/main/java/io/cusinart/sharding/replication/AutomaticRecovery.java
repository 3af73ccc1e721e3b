package io.cusinart.sharding.replication;

import io.cusinart.core.membership.seeds.SharedOutage;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.MemberRegistry;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.directory.TableAgreement;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ReplicaMessage;
import io.cusinart.sharding.internal.replica.ShardReplica;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.RaftMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Does what {@code shards recover} does for a store without disks, once all its missing members are
 * known to have ended, see decision 0040. One thread at a time updates; any may read the issues.
 */
final class AutomaticRecovery {

  /** The services that applications use without an operator. Both start on demand. */
  static final Set<String> SERVICES = Set.of("results", "entities");

  /** Longer than an election and a round of reports, so that all nodes have the same table. */
  private static final Duration STABLE_AFTER = Duration.ofSeconds(3);

  /** Time since the last change of the workers, so that they can start one after another. */
  private static final Duration FOUNDING_TIMEOUT = Duration.ofMinutes(1);

  /** The row with which a shard has been ready for a recovery since some time. */
  private record Loss(PartitionTable.Row row, long sinceNanos) {}

  private final TableAgreement agreement;
  private final MemberDirectory directory;
  private final ShardInspector inspector;
  private final LocalReplicas replicas;
  private final MissingMembers members;
  private final InferiorStore inferior;
  private final LossWarning warning;
  private final Map<Integer, Loss> losses = new HashMap<>();
  private int workers = -1;
  private long workersChangedNanos;
  private long workingNanos;
  private volatile Optional<HealthIssue> outage = Optional.empty();

  AutomaticRecovery(
      KernelServices node,
      TableAgreement agreement,
      MemberRegistry registry,
      MemberDirectory directory,
      ShardInspector inspector,
      LocalReplicas replicas) {
    this.agreement = agreement;
    this.directory = directory;
    this.inspector = inspector;
    this.replicas = replicas;
    this.members = new MissingMembers(node, registry, directory);
    this.inferior = new InferiorStore(directory, members);
    this.warning = new LossWarning(node, directory);
    this.workingNanos = node.scheduler().nanoTime();
  }

  /**
   * Takes a step. Returns the store to which this one must give way, if any.
   *
   * @param regular true once a second
   */
  Optional<ShardTable> update(MembershipView view, long now, boolean regular) {
    if (!view.joined() || !directory.isWorker()) {
      losses.clear();
      return Optional.empty();
    }
    Optional<ShardTable> own = agreement.agreed();
    List<Integer> lost = shardsWithoutDisks().filter(this::isLost).boxed().toList();
    if (regular || workers < 0) {
      members.refresh(view, own.isEmpty() || !lost.isEmpty() || directory.seesOtherStore());
    }
    members.noteAddresses(view);
    if (workers != view.others().size()) {
      workers = view.others().size();
      workersChangedNanos = now;
      losses.clear();
    }
    if (own.isEmpty()) {
      awaitFounding(view, now);
      return Optional.empty();
    }
    outage = describeOutage(view, now);
    warning.update(own.get());
    Optional<ShardTable> prevailing = inferior.update(own.get(), view, now);
    boolean recoverable =
        !lost.isEmpty()
            && !inferior.isGivingWay()
            && directory.hasMetWorkers()
            && members.findUnaccounted(view).isEmpty();
    findDue(recoverable ? lost : List.of(), now).stream()
        .filter(this::isResponsibleFor)
        .forEach(this::recover);
    return prevailing;
  }

  private void awaitFounding(MembershipView view, long now) {
    members.pollEndedReplicas(view).forEach(agreement::forgetWitness);
    workingNanos = now;
    String check = inspector.checkName();
    // A rollout must not stop the outsider, which may have the only copy, while this node waits.
    outage =
        now - workersChangedNanos > FOUNDING_TIMEOUT.toNanos()
            ? Optional.of(SharedOutage.issueOf(check, directory.describeFounding()))
            : agreement
                .findOutsiderObstacle()
                .map(_ -> HealthIssue.blocks(check, directory.describeFounding()));
  }

  private IntStream shardsWithoutDisks() {
    PartitionTable table = directory.table();
    return IntStream.range(0, table.rows().size())
        .filter(shard ->
            table.rowOf(shard).members().voters().stream().allMatch(TableAgreement::isVolatile));
  }

  /** The last leader may have been changing the members, so each possible set of voters counts. */
  private boolean isLost(int shard) {
    PartitionTable.Row group = inspector.groupOf(shard);
    GroupConfiguration committed = directory.table().rowOf(shard).members();
    return group.leader() == RaftMember.NOBODY
        && Stream.of(group.members().voters(), committed.voters(), committed.members())
            .anyMatch(
                voters -> voters.stream().filter(members::isPresent).count() * 2 <= voters.size());
  }

  private List<Integer> findDue(List<Integer> lost, long now) {
    PartitionTable table = directory.table();
    losses.keySet().retainAll(lost);
    losses.entrySet().removeIf(each -> !each.getValue().row().equals(table.rowOf(each.getKey())));
    var due = new ArrayList<Integer>();
    for (int shard : lost) {
      Loss loss = losses.computeIfAbsent(shard, _ -> new Loss(table.rowOf(shard), now));
      if (now - loss.sinceNanos() >= STABLE_AFTER.toNanos()) {
        due.add(shard);
      }
    }
    return due;
  }

  /** Tests if this is the first surviving voter, or else the first learner, or the first node. */
  private boolean isResponsibleFor(int shard) {
    GroupConfiguration group = directory.table().rowOf(shard).members();
    var all = new ArrayList<>(directory.members());
    all.add(directory.self());
    return Stream.of(group.voters(), group.learners(), all)
        .flatMap(candidates -> candidates.stream().sorted())
        .filter(each -> members.isPresent(each) && TableAgreement.isVolatile(each))
        .findFirst()
        .equals(Optional.of(directory.self()));
  }

  private void recover(int shard) {
    ShardReplica replica = replicas.get(shard);
    if (replica == null) {
      replicas.openLater(shard);
    } else if (replica.failure().isEmpty()) {
      losses.remove(shard);
      replica.tell(new ReplicaMessage.Recover(directory.table().rowOf(shard).term()));
    }
  }

  private Optional<HealthIssue> describeOutage(MembershipView view, long now) {
    long stopped = shardsWithoutDisks().filter(inspector::lacksQuorum).count();
    if (stopped == 0 && !directory.isOutnumbered()) {
      workingNanos = now;
    }
    if (now - workingNanos < STABLE_AFTER.toNanos()) {
      return Optional.empty();
    } else if (stopped == 0) {
      return directory
          .census()
          .describeConflict()
          .map(text -> HealthIssue.blocks(inspector.checkName(), text));
    }
    String cause =
        members
            .findUnaccounted(view)
            .map(
                "%s may still be running; reconnect it, or if it has ended, remove its address from the seed's name or run `cusinart shards recover`"
                    ::formatted)
            .orElse("are being recovered");
    return Optional.of(
        SharedOutage.issueOf(
            inspector.checkName(),
            "%s of %s shards have no majority, and %s"
                .formatted(stopped, directory.table().rows().size(), cause)));
  }

  /** Returns the reason why the store cannot work, if there is one. */
  Optional<HealthIssue> findOutage() {
    return outage;
  }

  /** Adds the health check for losses, see {@link LossWarning#register}. */
  Registration reportLosses(String service, boolean dropped) {
    return warning.register(service, dropped);
  }
}
