package io.cusinart.healing.plan;

import io.cusinart.healing.internal.ClusterHealth;
import io.cusinart.healing.internal.JoinedWorkers;
import io.cusinart.healing.internal.OpenOrders;
import io.cusinart.healing.plan.RecoveryStep.ReplicateState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The facts that only successive snapshots show: the load, and how long nodes have been silent.
 * Losing them delays steps but causes none. Not thread-safe.
 */
public final class ClusterHistory {

  private static final Duration GROWTH_BACKOFF = Duration.ofMinutes(2);

  /** The time for which an order may keep a worker from its restart. */
  private static final Duration ORDER_PATIENCE = Duration.ofMinutes(5);

  private final HealingSettings settings;
  private final JoinedWorkers joined;
  private final AutoScaler scaler;

  /** Keyed by the whole node, so that the time starts anew with each process and phase. */
  private final Map<ProvisionedNode, Long> unseenSince = new HashMap<>();

  private final Map<String, Long> incarnations = new HashMap<>();
  private final Map<String, Long> orderedSince = new HashMap<>();
  private ClusterHealth health = ClusterHealth.UNKNOWN;
  private boolean nodeReturned;
  private int longTasks;
  private double blockingLoad;
  private Optional<String> growthFailure = Optional.empty();
  private long growthFailedNanos;

  /** Creates an empty history. */
  public ClusterHistory(HealingSettings settings) {
    this(settings, new JoinedWorkers());
  }

  /** Creates a history that knows only which workers have joined. */
  public ClusterHistory(HealingSettings settings, JoinedWorkers joined) {
    this.settings = settings;
    this.joined = joined;
    this.scaler = new AutoScaler(settings.scaling());
  }

  /** Sets the health of the workers at the time of the snapshot that is used next. */
  public void setHealth(ClusterHealth newHealth) {
    health = newHealth;
  }

  ClusterHealth health() {
    return health;
  }

  /** Sets how many nodes the blocking tasks fill at the time of the snapshot that is added next. */
  public void setBlockingLoad(double nodes) {
    blockingLoad = nodes;
  }

  /** Returns the nodes of a snapshot that have never joined. */
  public OpenOrders orders(ClusterSnapshot seen) {
    return joined.findOrders(namesOf(seen));
  }

  private static List<String> namesOf(ClusterSnapshot seen) {
    return seen.provisioned().nodes().stream().map(ProvisionedNode::name).toList();
  }

  /** Adds a snapshot, which must be later than the previous one. */
  public void add(ClusterSnapshot seen) {
    joined.forgetReused(namesOf(seen), seen.members(), seen.nanos());
    joined.add(
        seen.members().keySet(),
        seen.clusterSize() > 0 ? seen.clusterSize() : seen.provisioned().clusterSize());
    OpenOrders orders = orders(seen);
    boolean majority = seen.seesMajority(orders);
    List<ProvisionedNode> unseen =
        seen.provisioned().nodes().stream()
            .filter(each -> majority && seen.reportOf(each.name()).isEmpty())
            .toList();
    unseenSince.keySet().retainAll(unseen);
    unseen.forEach(each -> unseenSince.putIfAbsent(each, seen.nanos()));
    trackIncarnations(seen);
    orderedSince.keySet().retainAll(orders.nodes());
    orders.nodes().forEach(each -> orderedSince.putIfAbsent(each, seen.nanos()));
    scaler.runScalingCycle(seen, health, orders, blockingLoad);
    if (delaysRestart(seen)) {
      addGrowthFailure(seen, "an ordered node has not joined, and a worker needs a restart");
    }
    growthFailure =
        growthFailure.filter(_ -> seen.nanos() - growthFailedNanos < GROWTH_BACKOFF.toNanos());
  }

  /**
   * Suspends scaling for a while after a failed {@code AddNode}, so that the cluster's size goes
   * back and majorities do not count on a node that never comes.
   */
  public void addGrowthFailure(ClusterSnapshot seen, String why) {
    growthFailure = Optional.of(why);
    growthFailedNanos = seen.nanos();
  }

  /**
   * Gives a restarted node its full time to come back, also if the provisioner goes on reporting
   * the same process. It would otherwise be restarted in every cycle, ahead of all other steps.
   */
  public void addRestart(ClusterSnapshot seen, String node) {
    seen.provisioned().find(node).ifPresent(each -> unseenSince.replace(each, seen.nanos()));
  }

  /** Returns why the last node should be removed although it has never joined; else empty. */
  Optional<String> findReasonToCancel(ClusterSnapshot seen) {
    List<ProvisionedNode> nodes = seen.provisioned().nodes();
    OpenOrders orders = orders(seen);
    if (nodes.isEmpty() || !orders.contains(nodes.getLast().name())) {
      return Optional.empty();
    }
    String prefix = nodes.getLast().name() + " has never joined, and ";
    boolean workerLost = seen.members().size() < orders.joinedWorkers();
    if (workerLost && 2 * seen.members().size() <= seen.clusterSize()) {
      return Optional.of(prefix + "the members are no majority while it counts");
    }
    if (delaysRestart(seen)) {
      return Optional.of(prefix + "a worker waits for it before its restart");
    }
    long others = nodes.subList(0, nodes.size() - 1).stream().filter(each -> !each.isOut()).count();
    return Optional.of(prefix + "the load no longer needs it")
        .filter(_ -> seen.provisioned().requested() == 0 && scaler.fitsOn(others));
  }

  /** A worker is restarted only while all others are up, which an open order prevents. */
  private boolean delaysRestart(ClusterSnapshot seen) {
    return orderedSince.values().stream()
            .anyMatch(since -> seen.nanos() - since >= ORDER_PATIENCE.toNanos())
        && seen.reports().entrySet().stream()
            .anyMatch(each ->
                each.getValue().needsRestart()
                    || health.of(each.getKey()).findRestartCause().isPresent());
  }

  /** Tests if the load is so low that the last node should be removed. */
  public boolean wantsToShrink() {
    return planForLoad() instanceof CapacityPlan.ScaleDown;
  }

  /** Like {@link #wantsToShrink}, unless that node must be kept or has already been removed. */
  public boolean plansToRemoveLast(ClusterSnapshot seen) {
    return capacityPlan(seen) instanceof CapacityPlan.ScaleDown down
        && down.nodes() == seen.provisioned().count() - 1;
  }

  /** Sets how many tasks on the last node would have to start again if it were removed. */
  public void setLongTasks(int count) {
    longTasks = count;
  }

  int longTasks() {
    return longTasks;
  }

  private void trackIncarnations(ClusterSnapshot seen) {
    incarnations.keySet().removeIf(name -> seen.provisioned().find(name).isEmpty());
    seen.reports()
        .forEach((name, report) -> {
          Long before = incarnations.put(name, report.incarnation());
          nodeReturned |= before != null && before != report.incarnation();
        });
    nodeReturned =
        nodeReturned
            && !new ReplicateState(seen.replicationRound(false), false).isComplete(seen, seen);
  }

  /** Returns the problems of nodes. A node that has never replied has time to start. */
  public List<HealthEvent> problems(ClusterSnapshot seen) {
    return seen.provisioned().nodes().stream()
        .filter(node ->
            incarnations.containsKey(node.name())
                || node.failures() > 0
                || node.isOut()
                || isOverdue(node, seen))
        .filter(node -> !mayBeRestartingItself(node, seen))
        .flatMap(node ->
            RecoveryStrategy.select(node, seen, health)
                .map(cause -> new HealthEvent(node.name(), cause))
                .stream())
        .toList();
  }

  private boolean mayBeRestartingItself(ProvisionedNode node, ClusterSnapshot seen) {
    return node.phase() == ProvisionedNode.Phase.RUNNING
        && seen.reportOf(node.name()).isEmpty()
        && health.hasPlannedRestart()
        && !isOverdue(node, seen);
  }

  boolean isOverdue(ProvisionedNode node, ClusterSnapshot seen) {
    return seen.nanos() - unseenSince.getOrDefault(node, seen.nanos())
        >= settings.restartAfter().toNanos();
  }

  /** Tests if a node has come back as a new incarnation since the copies were last complete. */
  boolean hasNodeReturned() {
    return nodeReturned;
  }

  /** Returns the plan for the load, unless it would remove a node that must be kept. */
  CapacityPlan capacityPlan(ClusterSnapshot seen) {
    CapacityPlan plan = planForLoad();
    return plan instanceof CapacityPlan.ScaleDown
        ? health
            .findObstacleToRemoving(seen.provisioned().nodes().getLast().name())
            .<CapacityPlan>map(why -> new CapacityPlan.Maintain(plan.reason() + "; " + why))
            .orElse(plan)
        : plan;
  }

  private CapacityPlan planForLoad() {
    return growthFailure
        .<CapacityPlan>map(
            why -> new CapacityPlan.Maintain("scaling pauses because AddNode has failed: " + why))
        .orElse(scaler.plan());
  }
}
