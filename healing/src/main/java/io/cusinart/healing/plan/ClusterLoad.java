package io.cusinart.healing.plan;

import io.cusinart.core.execution.PoolUsage;
import java.util.Locale;

/**
 * The load of some nodes over one interval. Immutable.
 *
 * @param processors threads of their cpu pools
 * @param busy mean number of busy processors
 * @param backlog seconds of work that wait
 * @param backlogGrowth seconds of work by which the backlog grew each second
 */
record ClusterLoad(int nodes, int processors, double busy, double backlog, double backlogGrowth) {

  static final ClusterLoad NONE = new ClusterLoad(0, 0, 0, 0, 0);

  /**
   * Returns the load of one node between two readings, as a mean over the whole cycle even if the
   * node is younger.
   */
  static ClusterLoad between(PoolUsage before, PoolUsage now, long cycleNanos) {
    double nanos = (double) Math.max(cycleNanos, now.ageNanos() - before.ageNanos());
    return new ClusterLoad(
        1,
        now.threads(),
        (now.busyNanos() - before.busyNanos()) / nanos,
        now.backlogNanos() / 1e9,
        (now.backlogNanos() - before.backlogNanos()) / nanos);
  }

  ClusterLoad plus(ClusterLoad other) {
    return new ClusterLoad(
        nodes + other.nodes,
        processors + other.processors,
        busy + other.busy,
        backlog + other.backlog,
        backlogGrowth + other.backlogGrowth);
  }

  /** Returns the work that waits, without these nodes and the work that they do. */
  ClusterLoad onlyBacklog() {
    return new ClusterLoad(0, 0, 0, backlog, backlogGrowth);
  }

  boolean isValid() {
    return processors > 0 && busy >= 0 && Double.isFinite(busy + backlog + backlogGrowth);
  }

  double processorsPerNode() {
    return (double) processors / nodes;
  }

  /** Returns the number of processors that the arriving work would keep busy. */
  double arrivalRate() {
    return Math.max(0, busy + backlogGrowth);
  }

  String describe() {
    return String.format(
        Locale.ROOT,
        "%.1f of %d processors are busy, %.1f s of work wait",
        busy,
        processors,
        backlog);
  }
}
