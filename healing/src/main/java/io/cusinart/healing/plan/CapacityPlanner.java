package io.cusinart.healing.plan;

/**
 * The sizing rule. It sizes by the work that arrives, not by utilization, which stays at 100 %
 * while a backlog is worked off and would make the cluster overshoot. Immutable.
 */
record CapacityPlanner(ScalingPolicy policy) {

  /** The mean number of busy processors below which a node is idle. */
  private static final double IDLE_PROCESSORS = 0.1;

  /** Returns the number of working nodes that the load needs, within the bounds. */
  int wantedNodes(ClusterLoad load) {
    double processors = load.arrivalRate() + load.backlog() / (policy.catchUp().toMillis() / 1e3);
    double nodes = processors / (policy.thresholds().target() * load.processorsPerNode());
    return Math.clamp((long) Math.ceil(nodes), policy.min(), policy.max());
  }

  /**
   * Decides about the number of nodes.
   *
   * @param broken the number of nodes that are up, but are no capacity
   * @param recentPeak the most nodes that were wanted within the stabilization window
   */
  CapacityPlan analyzeCapacity(
      ClusterLoad load, ProvisionedNodes nodes, int broken, int recentPeak) {
    if (nodes.count() < policy.min()) {
      return new CapacityPlan.ScaleUp(policy.min(), "scaling.min is " + policy.min());
    }
    if (nodes.count() > policy.max()) {
      return new CapacityPlan.ScaleDown(nodes.count() - 1, "scaling.max is " + policy.max());
    }
    return policy.thresholds().isOverloaded(load)
        ? planGrowth(load, nodes, broken)
        : planReduction(load, nodes.count(), recentPeak);
  }

  /** Counts nodes that start as capacity, and at most doubles the cluster. */
  private CapacityPlan planGrowth(ClusterLoad load, ProvisionedNodes nodes, int broken) {
    if (load.busy() < Math.min(IDLE_PROCESSORS, policy.thresholds().up()) * load.nodes()) {
      return maintain(load, "the nodes are idle, so more of them would not run that work");
    }
    if (nodes.count() == policy.max()) {
      return maintain(load, "scaling.max is " + policy.max());
    }
    int ordered = nodes.expected().size() - broken;
    int added = Math.min(wantedNodes(load) - ordered, Math.max(1, ordered));
    return added > 0
        ? new CapacityPlan.ScaleUp(Math.min(policy.max(), nodes.count() + added), load.describe())
        : maintain(load, "the nodes that are up or start will work that off");
  }

  private CapacityPlan planReduction(ClusterLoad load, int nodes, int recentPeak) {
    if (nodes == policy.min()) {
      return maintain(load, "scaling.min is " + policy.min());
    }
    if (!policy.thresholds().fitsWithoutOneNode(load)) {
      return maintain(load, "fewer nodes would be too busy");
    }
    return recentPeak >= nodes
        ? maintain(
            load,
            "a node has joined or was broken, or all were needed, within scaling.stabilization")
        : new CapacityPlan.ScaleDown(nodes - 1, load.describe());
  }

  private static CapacityPlan maintain(ClusterLoad load, String why) {
    return new CapacityPlan.Maintain(load.describe() + "; " + why);
  }
}
