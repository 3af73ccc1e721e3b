package io.cusinart.healing.plan;

import io.cusinart.healing.internal.ClusterHealth;
import io.cusinart.healing.internal.OpenOrders;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.healing.plan.RecoveryStep.ReplicateState;
import io.cusinart.healing.plan.RecoveryStep.SetClusterSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps by which nodes are added and removed while majorities stay right. Immutable.
 *
 * <p>Majorities of sizes that differ by one overlap, as in the single-server changes of Raft
 * (Ongaro, "Consensus: Bridging Theory and Practice", 4.1). So {@code cusinart.cluster.size}
 * changes by one, up before a node starts and down after one has left, and before each change all
 * workers copy what majorities have confirmed.
 *
 * <p>A node that has never joined has confirmed nothing, so its removal needs no copies.
 *
 * @param reason the reason for the change, for operators
 * @param advising whether copies and changes of the size are left out
 */
record DynamicNodeManager(
    ClusterSnapshot seen, OpenOrders orders, String reason, boolean advising) {

  DynamicNodeManager(ClusterSnapshot seen, OpenOrders orders, String reason) {
    this(seen, orders, reason, false);
  }

  /** Returns the next step towards one more node. */
  RecoveryPlan addNode() {
    int size = seen.provisioned().clusterSize() + 1;
    // Two is the only size whose majority needs the new node.
    if (size > 2 && 2 * seen.workersUp() <= size) {
      return lowerSize()
          .orElseGet(() -> waitFor("more nodes must be up first, to be a majority of " + size));
    }
    if (!seen.silentMembers().isEmpty()) {
      return waitForNodes(seen.silentMembers());
    }
    return resizeTo(size)
        .filter(_ -> !advising)
        .orElseGet(() -> RecoveryPlan.of(new AddNode(), reason));
  }

  /** Returns the next step towards one node less: one without a process, or else the last. */
  RecoveryPlan removeNode(ClusterHealth health) {
    List<ProvisionedNode> nodes = seen.provisioned().nodes();
    if (orders.contains(nodes.getLast().name())) {
      return cancelOrder();
    }
    boolean majorityRemains = 2 * (seen.workersUp() - 1) > seen.provisioned().clusterSize();
    List<String> awaited = majorityRemains ? unsettledWithoutOrders() : seen.unsettled();
    if (!awaited.isEmpty()) {
      return waitForNodes(awaited);
    }
    ProvisionedNode leaving =
        nodes.reversed().stream()
            .filter(ProvisionedNode::isOut)
            .findFirst()
            .orElse(nodes.getLast());
    if (health.hasPlannedRestart() && seen.reportOf(leaving.name()).isPresent()) {
      return waitFor("waiting for a worker that restarts itself");
    }
    int blocking =
        Math.min(blockingTasksOf(leaving.name()), health.of(leaving.name()).longBlockingTasks());
    if (blocking > 0) {
      return waitFor("waiting for " + blocking + " blocking tasks on " + leaving.name());
    }
    return followNodes()
        .or(() -> replicateState(!leaving.isOut()))
        .filter(_ -> !advising)
        .orElseGet(() -> RecoveryPlan.of(new RemoveNode(leaving.name()), reason));
  }

  /** Returns the next step towards the removal of the last node, which has never joined. */
  RecoveryPlan cancelOrder() {
    ProvisionedNode last = seen.provisioned().nodes().getLast();
    if (last.phase() == ProvisionedNode.Phase.STOPPING) {
      return waitForNodes(List.of(last.name()));
    }
    return lowerSize().orElseGet(() -> RecoveryPlan.of(new RemoveNode(last.name()), reason));
  }

  private Optional<RecoveryPlan> lowerSize() {
    return advising || seen.clusterSize() <= seen.provisioned().clusterSize()
        ? Optional.empty()
        : followNodes();
  }

  private List<String> unsettledWithoutOrders() {
    return seen.unsettled().stream().filter(name -> !orders.contains(name)).toList();
  }

  /**
   * Returns the nodes that must settle before the size goes down. If only orders were removed, a
   * majority of the higher size is also one of the remaining nodes, so absent ones are not awaited.
   */
  private List<String> awaitedBeforeLowering() {
    boolean onlyOrdersRemoved =
        seen.provisioned().clusterSize() - orders.nodes().size() >= orders.joinedWorkers();
    return unsettledWithoutOrders().stream()
        .filter(name -> !onlyOrdersRemoved || seen.members().containsKey(name))
        .toList();
  }

  private int blockingTasksOf(String node) {
    return seen.reportOf(node).map(each -> each.usage().blockingTasks()).orElse(0);
  }

  /**
   * Like {@link #removeNode}, but also waits for the long tasks of the last node, and for all its
   * blocking tasks, whose predictions are unreliable. The node gets no new ones meanwhile.
   */
  RecoveryPlan removeNodeUnlessBusy(int longTasks, ClusterHealth health) {
    String last = seen.provisioned().nodes().getLast().name();
    if (blockingTasksOf(last) > 0) {
      return waitFor("waiting for " + blockingTasksOf(last) + " blocking tasks on " + last);
    }
    return longTasks > 0
        ? waitFor("waiting for " + longTasks + " long tasks on " + last)
        : removeNode(health);
  }

  /** Returns the next step towards the size of the provisioned nodes; empty if it is reached. */
  Optional<RecoveryPlan> followNodes() {
    return resizeTo(seen.provisioned().clusterSize());
  }

  private Optional<RecoveryPlan> resizeTo(int target) {
    int size = seen.clusterSize();
    if (!seen.allHaveSize(size)) {
      return Optional.of(
          RecoveryPlan.of(new SetClusterSize(size), "the workers differ in cluster.size"));
    }
    if (size == 0 || (size >= target && size <= Math.max(target, seen.members().size()))) {
      return Optional.empty();
    }
    if (size < target && !seen.seesMajority()) {
      return Optional.of(waitForNodes(seen.unseen()));
    }
    List<String> awaited = size < target ? seen.silentMembers() : awaitedBeforeLowering();
    if (!awaited.isEmpty()) {
      return Optional.of(waitForNodes(awaited));
    }
    var resize = new SetClusterSize(size < target ? size + 1 : size - 1);
    return replicateState(false).or(() -> Optional.of(RecoveryPlan.of(resize, reason)));
  }

  /** Returns the next step towards complete copies; empty if all workers have them. */
  Optional<RecoveryPlan> replicateState(boolean shrinking) {
    long round = seen.replicationRound(shrinking);
    if (seen.reports().values().stream().anyMatch(each -> each.replicationRound() != round)) {
      return Optional.of(RecoveryPlan.of(new ReplicateState(round, shrinking), reason));
    }
    return seen.reports().entrySet().stream()
        .filter(each -> !each.getValue().replicationPending().isEmpty())
        .min(Map.Entry.comparingByKey())
        .map(each ->
            waitFor(
                "waiting for copies on %s: %s"
                    .formatted(each.getKey(), each.getValue().replicationPending())));
  }

  private RecoveryPlan waitForNodes(List<String> nodes) {
    return waitFor("waiting for " + String.join(", ", nodes));
  }

  private RecoveryPlan waitFor(String why) {
    return RecoveryPlan.none(reason + "; " + why);
  }
}
