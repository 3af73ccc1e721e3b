package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;

import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that the deaths of supervised workers delay only lost inputs, and fail only bad ones. */
final class BystanderChecks {

  private static final long INTERVAL_NANOS = 100 * MILLI;
  private static final long MAX_IDLE_NANOS = SECOND;

  private final ClusterModel cluster;
  private final Map<Long, Long> idleNanos = new HashMap<>();
  private final List<String> found = new ArrayList<>();

  private BystanderChecks(ClusterModel cluster) {
    this.cluster = cluster;
  }

  /** Runs a cluster, and returns the violations. */
  static List<String> runAndCheck(ClusterModel cluster) {
    var checks = new BystanderChecks(cluster);
    checks.watchWorkers();
    cluster.run().allInputs().forEach(checks::checkOutcome);
    checks.checkCrashesOfInput();
    checks.found.addAll(OutcomeChecks.check(cluster));
    return checks.found;
  }

  private void watchWorkers() {
    boolean waits =
        cluster
            .allInputs()
            .anyMatch(
                each -> each.outcome == null && !each.job.isCancelled() && each.sent.isEmpty());
    for (ModelWorker worker : cluster.liveWorkers()) {
      boolean broken = worker.plan.has(WorkerPlan.Kind.CRASHING, cluster.clock.nanoTime());
      if (!waits || broken || !worker.hasIdleThread()) {
        idleNanos.remove(worker.incarnation);
      } else if (idleNanos.merge(worker.incarnation, INTERVAL_NANOS, Long::sum) == MAX_IDLE_NANOS) {
        found.add(
            "idle worker: %s at %s, while an input has never been sent"
                .formatted(worker.id, cluster.clock.nanoTime()));
      }
    }
    cluster.clock.after(INTERVAL_NANOS, this::watchWorkers);
  }

  private void checkOutcome(InputRun input) {
    boolean blamed = input.outcome instanceof TaskOutcome.Failed;
    if (blamed != (input.plan.end() == End.CRASHES)) {
      found.add((blamed ? "innocent input is blamed: " : "bad input is not named: ") + input);
    } else if (!blamed && !input.isCompleted() && !input.job.isCancelled()) {
      found.add("lost input: " + input);
    }
  }

  private void checkCrashesOfInput() {
    if (cluster.plans.stream().allMatch(worker -> worker.faults().isEmpty())
        && cluster.crashes.size() > 1) {
      found.add("one input has ended several workers: " + cluster.crashes);
    }
  }
}
