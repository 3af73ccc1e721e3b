package io.cusinart.healing.plan;

import io.cusinart.api.NodeState;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.services.PeerId;
import io.cusinart.healing.internal.ClusterHealth;
import io.cusinart.healing.internal.OpenOrders;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The scaling cycle: derives the load from successive snapshots and has {@link CapacityPlanner}
 * decide once in each interval. Not thread-safe.
 *
 * <p>Like the horizontal pod autoscaler of Kubernetes, it shrinks only below the highest
 * recommendation of a stabilization window. A new, absent or broken node counts as a recommendation
 * of the present size, so nothing shrinks soon after growth, during a rolling restart, or under a
 * new leader. A node that has never joined counts so only when it is ordered. Blocking tasks that
 * would not fit on fewer nodes count as a recommendation of the nodes that are up.
 */
final class AutoScaler {

  private record Recommendation(long nanos, int nodes) {}

  private final ScalingPolicy policy;
  private final CapacityPlanner planner;

  /** A monotonic queue for the sliding maximum: the oldest entry is the highest. */
  private final Deque<Recommendation> window = new ArrayDeque<>();

  private Map<PeerId, PoolUsage> readings = Map.of();
  private long readNanos;
  private OpenOrders orders = OpenOrders.UNKNOWN;
  private CapacityPlan plan = new CapacityPlan.Maintain("the load is not measured yet");

  AutoScaler(ScalingPolicy policy) {
    this.policy = policy;
    this.planner = new CapacityPlanner(policy);
  }

  CapacityPlan plan() {
    return plan;
  }

  /** Tests if no more than this many nodes were wanted within the stabilization window. */
  boolean fitsOn(long nodes) {
    return !window.isEmpty() && window.getFirst().nodes() <= nodes;
  }

  /**
   * Decides again if an interval has passed. If a reading is missing, the next snapshot is used.
   *
   * @param blockingLoad the number of nodes that the blocking tasks fill
   */
  void runScalingCycle(
      ClusterSnapshot seen, ClusterHealth health, OpenOrders open, double blockingLoad) {
    boolean ordered = !orders.nodes().containsAll(open.nodes());
    orders = open;
    if (ordered || isChanging(seen) || health.hasBroken()) {
      keep(seen, seen.provisioned().count(), "a node is new, not up or broken");
    }
    measure(seen, health);
    int up = seen.reports().size();
    if (blockingLoad > 0 && blockingLoad >= policy.thresholds().down() * (up - 1)) {
      keep(seen, up, "the blocking tasks would not fit on fewer nodes");
    }
  }

  private void keep(ClusterSnapshot seen, int nodes, String why) {
    recommend(seen.nanos(), nodes);
    if (plan instanceof CapacityPlan.ScaleDown) {
      plan = new CapacityPlan.Maintain(why);
    }
  }

  private void measure(ClusterSnapshot seen, ClusterHealth health) {
    if (!readings.isEmpty() && seen.nanos() - readNanos < policy.interval().toNanos()) {
      return;
    }
    List<String> silent = seen.silentMembers();
    if (!silent.isEmpty()) {
      plan = new CapacityPlan.Maintain("metrics are missing of " + String.join(", ", silent));
      return;
    }
    Map<PeerId, PoolUsage> now = new HashMap<>();
    seen.reports().forEach((name, report) -> now.put(report.peer(name), report.usage()));
    plan = decide(seen, now, findBroken(seen, health));
    readings = now;
    readNanos = seen.nanos();
  }

  private boolean isChanging(ClusterSnapshot seen) {
    return seen.provisioned().expected().stream()
        .filter(node -> node.phase() != ProvisionedNode.Phase.STOPPING)
        .map(ProvisionedNode::name)
        .filter(name -> !orders.contains(name))
        .anyMatch(name ->
            seen.reportOf(name)
                .map(report -> !readings.containsKey(report.peer(name)))
                .orElse(seen.members().get(name) != NodeState.UP));
  }

  /**
   * Returns the nodes that are no capacity. One that starts soon will be. If all are broken, the
   * cause is a common one, such as full queues, and the load is measured as usual.
   */
  private static Set<PeerId> findBroken(ClusterSnapshot seen, ClusterHealth health) {
    if (seen.reports().keySet().stream().allMatch(health::isBroken)) {
      return Set.of();
    }
    return seen.reports().entrySet().stream()
        .filter(each -> health.isBroken(each.getKey()) && !each.getValue().isStarting())
        .map(each -> each.getValue().peer(each.getKey()))
        .collect(Collectors.toSet());
  }

  private CapacityPlan decide(
      ClusterSnapshot seen, Map<PeerId, PoolUsage> now, Set<PeerId> broken) {
    ClusterLoad load = loadSinceLastCycle(now, broken, seen.nanos() - readNanos);
    if (readings.isEmpty() || !load.isValid()) {
      return new CapacityPlan.Maintain("the load is not measured yet");
    }
    recommend(seen.nanos(), planner.wantedNodes(load));
    // A node that works is removed only if the load fits without the ordered ones too.
    int peak = window.getFirst().nodes() + orders.nodes().size();
    return planner.analyzeCapacity(load, seen.provisioned(), broken.size(), peak);
  }

  /** Measures a node that has joined meanwhile from its start. */
  private ClusterLoad loadSinceLastCycle(
      Map<PeerId, PoolUsage> now, Set<PeerId> broken, long cycleNanos) {
    var atStart = new PoolUsage(0, 0, 0, 0, false);
    return now.entrySet().stream()
        .map(each -> {
          PoolUsage before = readings.getOrDefault(each.getKey(), atStart);
          ClusterLoad load = ClusterLoad.between(before, each.getValue(), cycleNanos);
          return broken.contains(each.getKey()) ? load.onlyBacklog() : load;
        })
        .reduce(ClusterLoad.NONE, ClusterLoad::plus);
  }

  private void recommend(long nanos, int nodes) {
    window.removeIf(
        each -> each.nodes() <= nodes || nanos - each.nanos() > policy.stabilization().toNanos());
    window.addLast(new Recommendation(nanos, nodes));
  }
}
