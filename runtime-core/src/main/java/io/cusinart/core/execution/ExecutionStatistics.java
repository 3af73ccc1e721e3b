package io.cusinart.core.execution;

import io.cusinart.core.health.HealthRules.Utilization;
import io.cusinart.core.health.WorkerPoolLoad;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.ExecutionSettings;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Counts the work of a node's worker pools, and reports their load. Thread-safe. */
final class ExecutionStatistics {

  /** Inverse weight of the newest run time in the exponentially weighted moving average. */
  private static final int FRESH = 8;

  private static final String CURE = "submit less, or add nodes";

  private final AtomicLong backlogNanos = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong serviceNanos = new AtomicLong();

  /** Adds the predicted run time of a task to the backlog. */
  void addBacklog(Request.RunTask task) {
    addBacklog(task, task.predictedNanos());
  }

  /** Subtracts a task that has ended or was not admitted from the backlog. */
  void removeBacklog(Request.RunTask task) {
    addBacklog(task, -task.predictedNanos());
  }

  private void addBacklog(Request.RunTask task, long nanos) {
    if (!task.blocking()) {
      backlogNanos.addAndGet(nanos);
    }
  }

  /** Records the run time of an attempt that has run this many tasks. */
  void recordRun(int tasks, long ranNanos) {
    completed.addAndGet(tasks);
    serviceNanos.updateAndGet(mean -> mean == 0 ? ranNanos : mean + (ranNanos - mean) / FRESH);
  }

  /** Returns the number of tasks that have run. */
  long completed() {
    return completed.get();
  }

  /** Returns the moving average of the run times, or 0 before the first. */
  long serviceNanos() {
    return serviceNanos.get();
  }

  /** Returns the load of the pools with these counts. */
  WorkerPoolLoad load(WorkerPool.Counts cpu, WorkerPool.Counts blocking) {
    return new WorkerPoolLoad(
        cpu.queued() + blocking.queued(),
        cpu.running() + blocking.running(),
        Math.max(0, backlogNanos.get()),
        completed.get(),
        serviceNanos.get(),
        cpu.stuck() + blocking.stuck());
  }

  /** Returns how close each pool is to its limits, beyond which it rejects tasks. */
  static List<Utilization> utilization(ExecutionSettings limits, WorkerPool... pools) {
    return Stream.of(pools).flatMap(pool -> utilization(limits, pool)).toList();
  }

  private static Stream<Utilization> utilization(ExecutionSettings limits, WorkerPool pool) {
    WorkerPool.Counts counts = pool.counts();
    return Stream.of(
        new Utilization(
            "tasks wait in a worker pool",
            counts.queued(),
            limits.queueBound(),
            "cusinart.execution.queue-bound",
            CURE),
        new Utilization(
            "ms of predicted run time wait for each thread of a worker pool",
            pool.backlog().toMillis(),
            limits.lanes().backlogBound().toMillis(),
            "cusinart.execution.backlog-bound",
            CURE),
        new Utilization(
            "tasks ignore their cancellation",
            counts.stuck(),
            counts.maxStuck(),
            "cusinart.execution.max-stuck",
            "fix the computation, and run `cusinart restart NODE`"));
  }
}
