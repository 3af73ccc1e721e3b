package io.cusinart.healing.plan;

import io.cusinart.api.NodeState;
import io.cusinart.healing.internal.OpenOrders;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster as the reconciler sees it at one moment. Immutable.
 *
 * @param nanos time of the observation, by a monotonic clock
 * @param members state of each worker that is a member, by name
 * @param reports replies of the provisioned workers that are up, by name
 */
public record ClusterSnapshot(
    long nanos,
    ProvisionedNodes provisioned,
    Map<String, NodeState> members,
    Map<String, WorkerReport> reports) {

  /** Copies the maps. */
  public ClusterSnapshot {
    members = Map.copyOf(members);
    reports = Map.copyOf(reports);
  }

  /** Returns the report of a node; empty if it has sent none. */
  public Optional<WorkerReport> reportOf(String node) {
    return Optional.ofNullable(reports.get(node));
  }

  /** Returns the nodes that should work, now or soon, but have not replied. */
  List<String> unseen() {
    return provisioned.expected().stream()
        .map(ProvisionedNode::name)
        .filter(name -> !reports.containsKey(name))
        .toList();
  }

  /** Returns the members that may have load but have not replied. */
  public List<String> silentMembers() {
    return unseen().stream()
        .filter(name -> members.getOrDefault(name, NodeState.JOINING) != NodeState.JOINING)
        .toList();
  }

  /** Returns the workers that join, leave or do not reply, including those started by hand. */
  List<String> unsettled() {
    Stream<String> stopping =
        provisioned.nodes().stream()
            .filter(each -> each.phase() == ProvisionedNode.Phase.STOPPING)
            .map(ProvisionedNode::name);
    Stream<String> notUp =
        members.keySet().stream().filter(name -> members.get(name) != NodeState.UP);
    return Stream.concat(unseen().stream(), Stream.concat(stopping, notUp))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Counts against the provisioned nodes, because each side of a partition may have removed the
   * other from its members.
   */
  boolean seesMajority() {
    return 2 * reports.size() > provisioned.expected().size();
  }

  /**
   * Like {@link #seesMajority()}, without the ordered nodes that do not run. One that runs may have
   * joined the other side of a partition.
   */
  boolean seesMajority(OpenOrders orders) {
    long voters =
        provisioned.expected().stream()
            .filter(each ->
                each.phase() == ProvisionedNode.Phase.RUNNING || !orders.contains(each.name()))
            .count();
    return 2L * reports.size() > voters;
  }

  int workersUp() {
    return (int) members.values().stream().filter(NodeState.UP::equals).count();
  }

  /** Returns the highest {@code cusinart.cluster.size} of any worker. */
  int clusterSize() {
    return reports.values().stream().mapToInt(WorkerReport::clusterSize).max().orElse(0);
  }

  boolean allHaveSize(int size) {
    return reports.values().stream().allMatch(each -> each.clusterSize() == size);
  }

  /**
   * Returns a hash of the members, the size and the purpose, so that copies made under other
   * conditions do not count, and a new leader recognizes those that do.
   */
  long replicationRound(boolean shrinking) {
    long incarnations = reports.values().stream().mapToLong(WorkerReport::incarnation).sum();
    return (incarnations * 1_000_003 + clusterSize()) * 2 + (shrinking ? 1 : 0);
  }
}
