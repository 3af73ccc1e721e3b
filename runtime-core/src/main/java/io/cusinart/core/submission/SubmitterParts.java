package io.cusinart.core.submission;

import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.task.PauseDetector;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Creates and connects the objects to which {@link PendingTasks} delegates. Thread-safe. */
final class SubmitterParts {

  final Map<TaskId, PendingTask> entries = new ConcurrentHashMap<>();
  final TaskInspector inspector;
  final CompletionExecutor completions;
  final AttemptPlacer placer;
  final DispatchQueue queue;
  final Rebalancer rebalancer;
  final HeapWarnings heapWarnings;
  final HangReports hangs;
  final InFlightLimiter inFlight;
  final ClusterSlots slots;
  final IdleSlotsMonitor idleSlots;
  final HedgingPolicy hedges;
  final FailureMonitor failures;
  final TaskDriver driver;
  final TaskSweeper sweeper;
  final AttemptResultHandler results;
  final TaskFactory factory;
  final PauseDetector pauses;

  SubmitterParts(
      PendingTasks.Dependencies dependencies,
      Metrics registry,
      StateSession session,
      SubmitterEnvironment environment) {
    long now = environment.nanoTime();
    var limits = dependencies.settings().submission();
    var waits = new WaitTimes();
    this.pauses = new PauseDetector(environment.currentTimeMillis());
    this.inspector = new TaskInspector(entries.values(), environment);
    this.completions =
        new CompletionExecutor(Runtime.getRuntime().availableProcessors(), session, environment);
    this.placer = new AttemptPlacer(dependencies, session, environment);
    this.inFlight = new InFlightLimiter(limits, environment.maxHeapBytes(), completions, now);
    this.slots = new ClusterSlots(dependencies.views(), placer.windows, inFlight, completions);
    this.hedges = new HedgingPolicy(dependencies.costs(), waits, limits.hedgeBudget(), now);
    this.queue = new DispatchQueue(dependencies.costs(), placer);
    var warnings = new TaskWarnings(dependencies.views(), environment);
    this.idleSlots = new IdleSlotsMonitor(entries.values(), inFlight, queue, slots, warnings);
    this.hangs = new HangReports(entries, placer, warnings);
    this.failures =
        new FailureMonitor(
            placer.failures, placer.windows, dependencies.costs(), hedges, warnings, hangs);
    this.rebalancer = new Rebalancer(dependencies, placer);
    this.heapWarnings = new HeapWarnings(entries, dependencies.views());
    this.driver =
        new TaskDriver(dependencies, placer, queue, failures, inspector, this::forgetEnded);
    this.sweeper = new TaskSweeper(entries.values(), driver, placer);
    this.results = new AttemptResultHandler(dependencies, entries, driver, failures, waits, placer);
    var metrics = new TaskMetrics(registry, inFlight::tasks, placer.failures);
    this.factory = new TaskFactory(dependencies, metrics, environment);
  }

  /** Removes a task that has ended. Idempotent. */
  void forgetEnded(PendingTask entry) {
    if (entries.remove(entry.id) != null) {
      inFlight.release(entry.task);
      results.refused.remove(entry);
    }
  }
}
