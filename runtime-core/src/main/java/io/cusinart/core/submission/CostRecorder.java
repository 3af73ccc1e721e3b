package io.cusinart.core.submission;

import io.cusinart.api.ComputationCost;
import io.cusinart.core.submission.scheduling.CostModel;
import org.jspecify.annotations.Nullable;

/** Records the run times of tasks in the cost model. Thread-safe. */
final class CostRecorder {

  /**
   * Minimum interval between two records of tiny tasks of a known size; more records would not
   * improve the model.
   */
  private static final long INTERVAL_NANOS = 50_000;

  /** The inputs of a computation that the cost model does not distinguish. */
  private record InputClass(String computation, long inputBytes, ComputationCost cost) {

    boolean contains(EncodedTask task) {
      return task.name().equals(computation)
          && task.inputBytes() == inputBytes
          && task.cost().equals(cost);
    }
  }

  private final CostModel costs;
  private volatile long lastNanos;

  /** The last one that was found to be measured. Many equal tasks in a row need no look-up. */
  private volatile @Nullable InputClass measured;

  CostRecorder(CostModel costs, long nowNanos) {
    this.costs = costs;
    this.lastNanos = nowNanos - INTERVAL_NANOS;
  }

  /**
   * Returns the predicted run time on an average node, or 0 if no run of this size was measured.
   */
  long learnedNanos(String computation, long inputBytes, ComputationCost cost) {
    return costs.isMeasured(computation, inputBytes, cost)
        ? costs.predictBaseNanos(computation, inputBytes, cost)
        : 0;
  }

  /** Records the run time of a task, or the mean run time of a batch's elements. */
  void recordRun(EncodedTask task, long incarnation, long ranNanos, long now) {
    if (ranNanos < INTERVAL_NANOS && now - lastNanos < INTERVAL_NANOS && isMeasured(task)) {
      return;
    }
    lastNanos = now;
    int input = WorkFingerprint.of(task);
    costs.observe(task.name(), task.inputBytes(), task.cost(), input, incarnation, ranNanos);
  }

  private boolean isMeasured(EncodedTask task) {
    InputClass last = measured;
    if (last != null && last.contains(task)) {
      return true;
    }
    boolean found = costs.isMeasured(task.name(), task.inputBytes(), task.cost());
    if (found) {
      measured = new InputClass(task.name(), task.inputBytes(), task.cost());
    }
    return found;
  }
}
