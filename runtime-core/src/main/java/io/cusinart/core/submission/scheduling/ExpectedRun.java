package io.cusinart.core.submission.scheduling;

import org.jspecify.annotations.Nullable;

/**
 * The expected run time of one task and its reliability. Immutable.
 *
 * <p>For a size without measurements, the expected run time is a guess from the declared cost or
 * from other sizes, and may be wrong by any factor. To limit the harm of a wrong guess:
 *
 * <ul>
 *   <li>When nodes are compared, the difference between their run times is limited. Otherwise an
 *       idle node would not be chosen if it is only slightly slower.
 *   <li>In the submitter's outstanding work, the task counts as at least {@code unknown-run}.
 *       Otherwise a burst of tasks with a declared cost near zero would wait on a single node.
 *   <li>In the queue of a node, the task counts as at most {@code unknown-run}.
 * </ul>
 *
 * @param request the task
 * @param costs the cost model
 * @param baseNanos expected run time on an average node
 * @param measured whether runs of this size were measured
 * @param links the measurements of the links, or null to assume the settings
 */
record ExpectedRun(
    TaskRequest request,
    CostModel costs,
    long baseNanos,
    boolean measured,
    @Nullable WorkerWindows links) {

  static ExpectedRun of(TaskRequest request, CostModel costs, @Nullable WorkerWindows links) {
    String name = request.computation();
    long bytes = request.inputBytes();
    long each = costs.predictBaseNanos(name, bytes, request.cost());
    long all = request.elements() == 1 ? each : ClampedNanos.of((double) each * request.elements());
    return new ExpectedRun(
        request, costs, all, costs.isMeasured(name, bytes, request.cost()), links);
  }

  @Nullable LinkEstimate linkTo(long incarnation) {
    return links == null ? null : links.link(incarnation);
  }

  /** Returns the expected run time on a node. */
  long nanosOn(long incarnation) {
    if (measured || baseNanos <= costs.unknownRunNanos()) {
      return costs.runNanosOn(incarnation, baseNanos, request.cost());
    }
    long common = baseNanos - costs.unknownRunNanos();
    return common + costs.runNanosOn(incarnation, costs.unknownRunNanos(), request.cost());
  }

  /** Returns the part of a run time that counts as outstanding work of the submitter. */
  long outstandingNanos(long runNanos) {
    return measured ? runNanos : Math.max(runNanos, costs.unknownRunNanos());
  }

  /** Returns the part of a run time that counts in the queue of the node. */
  long queuedNanos(long runNanos) {
    return measured ? runNanos : Math.min(runNanos, costs.unknownRunNanos());
  }
}
