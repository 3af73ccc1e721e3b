package io.cusinart.core.submission.scheduling;

import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.placement.Standing;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tests the capacity of workers for one placement, without trusting a pool that has grown far more
 * than the others. Not thread-safe.
 *
 * <p>A pool grows while its tasks are parked, also if they wait for something that never happens. A
 * computation therefore uses at most twice the median growth of the workers that run it. Tasks that
 * wait on all workers are not limited, nor are other computations and other depths of nesting.
 */
final class GrowthLimit implements Predicate<NodeView> {

  static final int FACTOR = 2;

  /**
   * The parked tasks may be waiting for a held one. The limit therefore rises by one when the queue
   * has not advanced for this time, and again whenever that time doubles.
   */
  private static final long STALL_NANOS = 30_000_000_000L;

  private final WorkerWindows windows;
  private final ClusterView view;
  private final LateBinding.Demand demand;
  private final @Nullable ComputationHealth health;
  private double medianGrowth;
  private boolean reached;

  GrowthLimit(
      WorkerWindows windows,
      ClusterView view,
      LateBinding.Demand demand,
      @Nullable ComputationHealth health) {
    this.windows = windows;
    this.view = view;
    this.demand = demand;
    this.health = health;
  }

  @Override
  public boolean test(NodeView node) {
    LongPredicate hasCopy = demand.hasCopy();
    if (!windows.hasCapacity(node, demand.lane())
        || (hasCopy != null && !hasCopy.test(node.info().incarnation()))) {
      return false;
    }
    int tasks = windows.threadsIfGrown(node, demand.lane(), demand.request().computation());
    if (tasks < FACTOR * node.processors()) {
      return true;
    }
    long stalls = Math.max(0, demand.position().stalledNanos()) / STALL_NANOS;
    int extra = Long.SIZE - Long.numberOfLeadingZeros(stalls);
    boolean below = tasks < FACTOR * medianGrowth() * node.processors() + extra;
    reached |= !below;
    return below;
  }

  /** Returns whether a worker has failed the test although its window has room. */
  boolean wasReached() {
    return reached;
  }

  private double medianGrowth() {
    if (medianGrowth == 0) {
      double[] growth =
          Candidates.representatives(view, demand.request()).stream()
              .filter(this::isComparable)
              .mapToDouble(
                  node -> (double) windows.threads(node, demand.lane()) / node.processors())
              .sorted()
              .toArray();
      medianGrowth =
          growth.length == 0 ? Double.POSITIVE_INFINITY : growth[(growth.length - 1) / 2];
    }
    return medianGrowth;
  }

  private boolean isComparable(NodeView node) {
    return IneligibilityReason.of(node, demand.request()) == IneligibilityReason.NONE
        && windows.runs(node, demand.lane(), demand.request().computation())
        && (health == null || health.standing(node.info().incarnation()) == Standing.HEALTHY);
  }
}
