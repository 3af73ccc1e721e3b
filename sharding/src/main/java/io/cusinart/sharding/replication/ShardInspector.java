package io.cusinart.sharding.replication;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.MemberReport.Availability;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.replica.LocalReplicas;
import io.cusinart.sharding.internal.replica.ReplicaContext;
import io.cusinart.sharding.internal.replica.ReplicaFault;
import io.cusinart.sharding.internal.replica.ReplicaStatus;
import io.cusinart.sharding.raft.RaftMember;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** Describes the shards of a service as this node sees them. Thread-safe. */
final class ShardInspector {

  static final String NO_MAJORITY =
      "has no majority: start the missing nodes with their data, or see `cusinart shards recover`";

  /** Time that a node gets to find the others before it warns. */
  private static final Duration START_PERIOD = Duration.ofSeconds(5);

  private final long openedNanos;
  private final ReplicaContext context;
  private final MemberDirectory directory;
  private final ShardAssignment assignment;
  private final LocalReplicas replicas;

  ShardInspector(
      ReplicaContext context,
      MemberDirectory directory,
      ShardAssignment assignment,
      LocalReplicas replicas) {
    this.context = context;
    this.openedNanos = context.scheduler().nanoTime();
    this.directory = directory;
    this.assignment = assignment;
    this.replicas = replicas;
  }

  /** Returns the group of a shard by this node's replica, or by the table if that knows better. */
  PartitionTable.Row groupOf(int shard) {
    ReplicaStatus own = replicas.statusOf(shard);
    PartitionTable.Row row = directory.table().rowOf(shard);
    if (own.last().index() > 0 && !own.last().isBefore(row.version())) {
      return own.group();
    }
    boolean led =
        row.leader() != directory.self()
            && isIntact(row.leader(), shard)
            && hasMajority(row, shard);
    return led
        ? row
        : new PartitionTable.Row(row.term(), row.index(), RaftMember.NOBODY, row.members());
  }

  /** Returns whether a member's node is in the cluster with that disk. */
  boolean isPresent(long member) {
    return directory
            .availabilityOf(member)
            .filter(each -> each != Availability.UNVERIFIED)
            .isPresent()
        && (assignment.serving().contains(member) || !directory.isReplaced(member));
  }

  /** A member that has lost entries still votes by them, so it may refuse every candidate. */
  private boolean isIntact(long member, int shard) {
    return isPresent(member)
        && directory.conditionOf(member).filter(each -> each.damaged().contains(shard)).isEmpty();
  }

  private boolean hasMajority(PartitionTable.Row group, int shard) {
    List<Long> voters = group.members().voters();
    return voters.stream().filter(each -> isIntact(each, shard)).count() * 2 > voters.size();
  }

  /** Returns whether the members that are there can never elect a leader. */
  boolean isLost(int shard) {
    PartitionTable.Row group = groupOf(shard);
    return group.leader() == RaftMember.NOBODY && !hasMajority(group, shard);
  }

  /** Tests if a shard has no leader, and most of its voters are gone or suspected. */
  boolean lacksQuorum(int shard) {
    List<Long> voters = groupOf(shard).members().voters();
    return !voters.isEmpty()
        && replicas.statusOf(shard).leader() == RaftMember.NOBODY
        && directory.trustedAmong(voters).size() * 2 <= voters.size()
        && directory.hasMetWorkers();
  }

  String storeName() {
    return directory.storeName();
  }

  List<ShardStatus> describeAll() {
    return IntStream.range(0, directory.table().rows().size()).mapToObj(this::describe).toList();
  }

  ShardStatus describe(int shard) {
    ReplicaStatus own = replicas.statusOf(shard);
    PartitionTable.Row group = groupOf(shard);
    List<ShardStatus.Replica> members =
        group.members().members().stream()
            .map(each ->
                new ShardStatus.Replica(
                    directory.nodeOf(each), stateOf(each, group, shard), lagOf(each, own)))
            .sorted(Comparator.comparing(ShardStatus.Replica::node))
            .toList();
    String note = noteOrShortageOf(shard);
    return new ShardStatus(
        context.name(),
        shard,
        directory.nodeOf(group.leader()),
        group.term(),
        members,
        isLost(shard),
        own.last(),
        note,
        storeName());
  }

  private static long lagOf(long member, ReplicaStatus own) {
    return own.leads() ? own.lags().getOrDefault(member, 0L) : -1;
  }

  private String stateOf(long member, PartitionTable.Row group, int shard) {
    if (member == group.leader()) {
      return "leader";
    } else if (assignment.serving().contains(member)) {
      String voter = isIntact(member, shard) ? "follower" : "damaged";
      return group.members().isVoter(member) ? voter : "joining";
    } else if (directory.isReplaced(member)) {
      return "lost";
    }
    return directory.availabilityOf(member).orElse(null) == Availability.IMPAIRED
        ? "stopped"
        : "away";
  }

  /** Returns what keeps a shard from being healthy; empty if nothing does. */
  private String noteOf(int shard) {
    Optional<ReplicaFault> fault = replicas.faultOf(shard);
    if (fault.isPresent()) {
      return fault.get().advice();
    }
    PartitionTable.Row group = groupOf(shard);
    if (group.leader() == RaftMember.NOBODY) {
      return isLost(shard) ? NO_MAJORITY : "has no leader";
    }
    List<Long> voters = group.members().voters();
    List<Long> owners = assignment.ownersOf(shard);
    String arriving = namesOf(owners, each -> !voters.contains(each));
    String leaving = namesOf(voters, each -> !owners.contains(each));
    if (!arriving.isEmpty()) {
      return leaving.isEmpty() || leaving.equals(arriving)
          ? "is copied to " + arriving
          : "moves from %s to %s".formatted(leaving, arriving);
    }
    ReplicaStatus own = replicas.statusOf(shard);
    String missing =
        namesOf(voters, each -> !assignment.serving().contains(each) || isBehind(each, own));
    if (!missing.isEmpty()) {
      return "waits for " + missing;
    }
    return leaving.isEmpty() ? "" : "leaves " + leaving;
  }

  /** Returns the note of a shard, or else the reason why it has fewer replicas than it could. */
  private String noteOrShortageOf(int shard) {
    String note = noteOf(shard);
    String small = namesOf(assignment.tooSmallFor(shard), _ -> true);
    return note.isEmpty() && !small.isEmpty()
        ? "does not fit on %s; provide more heap or disk space there".formatted(small)
        : note;
  }

  private static boolean isBehind(long member, ReplicaStatus own) {
    return own.leads()
        && member != own.leader()
        && (!own.following().contains(member) || lagOf(member, own) > GroupPlan.MAX_LAG);
  }

  String namesOf(List<Long> members, LongPredicate condition) {
    var names = new TreeSet<String>();
    for (long each : members) {
      if (condition.test(each)) {
        names.add(directory.nodeOf(each));
      }
    }
    return String.join(" and ", names);
  }

  /** Returns the name of the health check that reports {@link #findIssue}. */
  String checkName() {
    return "shards-" + context.name();
  }

  /**
   * Returns the most important problem of a worker's shards, if there is one.
   *
   * @param delay the reason why the node has not caught up yet
   */
  Optional<HealthIssue> findIssue(Optional<String> delay) {
    if (!directory.isWorker()) {
      return Optional.empty();
    }
    boolean started = context.scheduler().nanoTime() - openedNanos > START_PERIOD.toNanos();
    return context
        .disk()
        .failure()
        .map(each -> "the replicas of this node have stopped: " + each.getMessage())
        .or(() ->
            replicas
                .failure()
                .map(
                    "a replica has stopped; remove the cause and restart this node: %s"::formatted))
        .or(this::findBlockingConflict)
        .or(() -> delay.map(text -> findNodeWarning().orElse(text)))
        .map(text -> HealthIssue.blocks(checkName(), text))
        .or(() ->
            findNodeWarning()
                .or(() -> findShardWarning(this::noteOrShortageOf))
                .filter(_ -> started)
                .map(text -> HealthIssue.warns(checkName(), text)));
  }

  /** Consents to a new size of the cluster; to a smaller one only when no shard moves or waits. */
  CompletionStage<Void> consentToResize(boolean shrinking) {
    Optional<String> objection = shrinking ? findShardWarning(this::noteOf) : Optional.empty();
    return objection.isEmpty()
        ? CompletableFuture.completedStage(null)
        : CompletableFuture.failedStage(
            new RuntimeFailure.Unavailable(
                "%s: %s".formatted(context.name(), objection.get()), Duration.ofSeconds(1)));
  }

  private Optional<String> findBlockingConflict() {
    return directory.fence().isContested()
        ? directory.census().describeConflict().map("writes are refused: "::concat)
        : Optional.empty();
  }

  private Optional<String> findNodeWarning() {
    if (directory.table().rows().isEmpty()) {
      return Optional.of(directory.describeFounding());
    }
    if (!isPresent(directory.self())) {
      return Optional.of(
          "the data directory is a copy, and takes no part until %s have checked that it is up to date; start them"
              .formatted(directory.missingWitnesses()));
    }
    return directory.census().describeConflict();
  }

  private Optional<String> findShardWarning(IntFunction<String> notes) {
    int count = directory.table().rows().size();
    int[] unhealthy =
        IntStream.range(0, count).filter(shard -> !notes.apply(shard).isEmpty()).toArray();
    return unhealthy.length == 0
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "%d of %d shards are not complete; shard %d %s",
                unhealthy.length,
                count,
                unhealthy[0],
                notes.apply(unhealthy[0])));
  }
}
