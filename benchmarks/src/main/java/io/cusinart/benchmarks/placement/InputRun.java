package io.cusinart.benchmarks.placement;

import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The history of one simulated input, as its workers and its caller saw it. Not thread-safe. */
final class InputRun {

  /**
   * An attempt that was sent.
   *
   * @param predictedNanos the time for which it counts in the worker's queue
   * @param measured whether the submitter knew the run time of such inputs
   */
  record Sent(int worker, long nanos, long predictedNanos, boolean measured) {}

  /** A start of the body. */
  record Start(int worker, long nanos, long queuedNanos) {}

  final JobRun job;
  final JobPlan.Input plan;
  final List<Sent> sent = new ArrayList<>(1);
  final List<Start> starts = new ArrayList<>(1);
  boolean returned;
  boolean threw;

  /** True if a body has thrown or hung because of its worker. */
  boolean harmed;

  /** The attempts that were on a worker when it began to drain. */
  int drainedAttempts;

  @Nullable TaskOutcome outcome;
  long endedNanos;

  InputRun(JobRun job, JobPlan.Input plan) {
    this.job = job;
    this.plan = plan;
  }

  /** Returns whether the submitter has measured the run time of such inputs by now. */
  boolean isMeasured() {
    CostModel costs = job.submitter.dependencies.costs();
    return costs.isMeasured(job.plan.computation(), plan.payload().size(), plan.cost());
  }

  boolean isCompleted() {
    return outcome instanceof TaskOutcome.Completed;
  }

  @Override
  public String toString() {
    return "input %s of %s: %s at %s after %s and %s"
        .formatted(
            job.inputs.indexOf(this), job.plan.computation(), outcome, endedNanos, sent, starts);
  }
}
