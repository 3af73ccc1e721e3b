package io.cusinart.sharding.replication;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.Handover;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.internal.directory.MemberCondition;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.MemberReport;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.directory.TableAgreement;
import io.cusinart.sharding.internal.replica.ReplicaContext;
import io.cusinart.sharding.raft.GroupConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes this node out of all groups before it is removed. A voter may stop only when the
 * configuration without it is committed (Ongaro's thesis, 4.1). The node reports its removal, and
 * the leaders follow their {@link GroupPlan}. They also wait for the {@link RemovalCheck}, whose
 * progress this node follows. Thread-safe.
 */
final class ShardHandover implements Handover {

  private final String name;
  private final TableAgreement agreement;
  private final MemberDirectory directory;
  private final ShardAssignment assignment;
  private final ShardInspector inspector;
  private final RemovalChecks checks;
  private final Runnable onChange;
  private volatile boolean removing;

  ShardHandover(
      ReplicaContext context,
      TableAgreement agreement,
      MemberDirectory directory,
      ShardAssignment assignment,
      ShardInspector inspector,
      RemovalChecks checks) {
    this.name = context.name();
    this.agreement = agreement;
    this.directory = directory;
    this.assignment = assignment;
    this.inspector = inspector;
    this.checks = checks;
    this.onChange = context.onLeaderChange();
  }

  boolean isRemoving() {
    return removing;
  }

  /** Returns the shards that have this node as a member, with its present disk or a former one. */
  private List<Integer> heldShards() {
    String self = directory.nodeOf(directory.self());
    return IntStream.range(0, directory.table().rows().size())
        .filter(shard ->
            Stream.of(directory.table().rowOf(shard), inspector.groupOf(shard))
                .flatMap(row -> row.members().members().stream())
                .anyMatch(each -> directory.nodeOf(each).equals(self)))
        .boxed()
        .toList();
  }

  /**
   * Tests if this node, which stops without a disk, still has a replica and a worker to take it.
   *
   * @param startsOnDemand true if workers that have not opened the service are about to
   */
  boolean isPending(MembershipView view, boolean startsOnDemand) {
    Set<PeerId> known = directory.census().states().keySet();
    boolean expected =
        view.nodes().stream()
            .filter(NodeInfo::worker)
            .filter(each -> each.state() != NodeState.DRAINING && each.state() != NodeState.DOWN)
            .map(PeerId::of)
            .filter(each -> !each.equals(view.self()))
            .anyMatch(each -> known.contains(each) ? isServing(each) : startsOnDemand);
    return view.joined()
        && expected
        && heldShards().stream().anyMatch(shard -> !inspector.lacksQuorum(shard));
  }

  private boolean isServing(PeerId worker) {
    return directory.memberOf(worker).flatMap(directory::availabilityOf).orElse(null)
        == MemberReport.Availability.SERVING;
  }

  @Override
  public Optional<String> findObjection() {
    return agreement
        .agreed()
        .filter(_ -> directory.hasMetWorkers())
        .map(ShardTable::space)
        .flatMap(this::findObjection);
  }

  private Optional<String> findObjection(HashSpace space) {
    Map<Integer, List<Long>> successors = assignment.successorsOf(directory.self(), space);
    for (int shard : heldShards()) {
      Optional<String> found = objectionOf(shard, successors.getOrDefault(shard, List.of()));
      if (found.isPresent()) {
        return Optional.of("shard %s of %s %s".formatted(shard, name, found.get()));
      }
    }
    return Optional.empty();
  }

  private Optional<String> objectionOf(int shard, List<Long> successors) {
    List<Long> absent =
        inspector.groupOf(shard).members().without(directory.self()).voters().stream()
            .filter(assignment::isExpectedBack)
            .toList();
    if (inspector.isLost(shard)) {
      return Optional.of(ShardInspector.NO_MAJORITY);
    } else if (!absent.isEmpty() && successors.size() <= absent.size()) {
      return Optional.of(
          "would lose its majority without %s; start or repair that first, or add a node"
              .formatted(namesOf(absent)));
    } else if (successors.isEmpty()) {
      return Optional.of(
          "has no other node with enough memory and disk space to move to; add one first");
    } else if (pollCheck(shard) instanceof RemovalCheck.Failed(long member, String file)) {
      return Optional.of(
          "may have its only intact copy of the file %s on this node; %s cannot repair its own, so check that disk"
              .formatted(file, namesOf(List.of(member))));
    }
    return Optional.empty();
  }

  /** Starts no check before the handover, so that a dry run reads no files. */
  private RemovalCheck pollCheck(int shard) {
    GroupConfiguration group = inspector.groupOf(shard).members();
    return removing && group.isVoter(directory.self()) && checks.isNeededFor(shard)
        ? checks.poll(shard, group, directory.self())
        : new RemovalCheck.Passed();
  }

  private String namesOf(List<Long> members) {
    return inspector.namesOf(members, _ -> true);
  }

  @Override
  public Optional<String> preview() {
    List<Integer> held = heldShards();
    return agreement
        .agreed()
        .filter(_ -> !held.isEmpty())
        .map(first -> describe(held, first.space()));
  }

  private String describe(List<Integer> held, HashSpace space) {
    Map<Integer, List<Long>> successors = assignment.successorsOf(directory.self(), space);
    int fewest =
        held.stream()
            .mapToInt(shard -> successors.getOrDefault(shard, List.of()).size())
            .reduce(space.replicas(), Math::min);
    return "%s shards of %s are handed over first, which takes additional time"
            .formatted(held.size(), name)
        + (fewest < space.replicas()
            ? "; as few as %s of %s replicas remain".formatted(fewest, space.replicas())
            : "");
  }

  @Override
  public Optional<String> proceed() {
    if (!directory.isWorker() && heldShards().isEmpty()) {
      return Optional.empty();
    }
    removing = true;
    onChange.run();
    // A leader that has not heard of the removal could still give this node a vote.
    boolean announced =
        directory.hasMetWorkers() && directory.isKnownToMembers(MemberCondition::removing);
    int held = heldShards().size();
    if (held > 0) {
      return Optional.of(
          "shards of %s left to hand over: %s%s%s"
              .formatted(name, held, describeChecks(), describeCopies()));
    }
    return announced
        ? Optional.empty()
        : Optional.of("the other members of %s have not confirmed the removal".formatted(name));
  }

  private String describeChecks() {
    long unchecked =
        heldShards().stream()
            .mapToLong(
                shard -> pollCheck(shard) instanceof RemovalCheck.Running(long files) ? files : 0)
            .sum();
    return unchecked == 0 ? "" : "; files left to check: " + unchecked;
  }

  /** Shows the progress of large files, whose copy may take longer than a handover may stall. */
  private String describeCopies() {
    long copied =
        directory.members().stream()
            .flatMap(each -> directory.conditionOf(each).stream())
            .mapToLong(MemberCondition::copiedBytes)
            .sum();
    return copied == 0
        ? ""
        : "; the nodes have copied %s MiB since they started".formatted(copied >> 20);
  }

  @Override
  public void cancel() {
    removing = false;
    onChange.run();
  }
}
