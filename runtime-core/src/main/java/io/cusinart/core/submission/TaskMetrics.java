package io.cusinart.core.submission;

import io.cusinart.api.Receipt;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.submission.placement.AvoidedNode;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskOutcome;
import java.time.Duration;
import java.util.List;
import java.util.function.DoubleSupplier;

/**
 * The metrics of the tasks that a node submits. Each element of a batch counts as a task; times and
 * attempts are recorded once for the batch. Thread-safe.
 */
final class TaskMetrics {

  private record OutcomeMeters(Metrics.Counter tasks, Metrics.Timer elapsed) {

    static OutcomeMeters of(Metrics metrics, String outcome) {
      return new OutcomeMeters(
          metrics.counter(
              "cusinart_tasks_total", "Tasks submitted here that have ended", "outcome", outcome),
          metrics.timer(
              "cusinart_task_seconds", "Time from submission to outcome", "outcome", outcome));
    }
  }

  private final boolean enabled;
  private final OutcomeMeters completed;
  private final OutcomeMeters failed;
  private final OutcomeMeters rejected;
  private final OutcomeMeters cancelled;
  private final OutcomeMeters unknown;
  private final Metrics.Counter lost;
  private final Metrics.Counter repeated;

  TaskMetrics(Metrics metrics, DoubleSupplier pending, FailureStreaks failures) {
    enabled = !metrics.equals(Metrics.NONE);
    completed = OutcomeMeters.of(metrics, "completed");
    failed = OutcomeMeters.of(metrics, "failed");
    rejected = OutcomeMeters.of(metrics, "rejected");
    cancelled = OutcomeMeters.of(metrics, "cancelled");
    unknown = OutcomeMeters.of(metrics, "unknown");
    lost =
        metrics.counter("cusinart_attempts_lost_total", "Attempts whose node died or fell silent");
    repeated = metrics.counter("cusinart_attempts_repeated_total", "Attempts after a task's first");
    var _ =
        metrics.gauge("cusinart_tasks_pending", "Tasks submitted here without an outcome", pending);
    var _ =
        metrics.gauge(
            "cusinart_nodes_avoided",
            "Workers that tasks submitted here avoid, because they fail or hang there",
            () ->
                (double)
                    failures.avoided().stream().map(AvoidedNode::incarnation).distinct().count());
  }

  /** Returns a sink that records the outcome of a task and passes it on. */
  PendingTask.Sink observe(PendingTask.Sink sink) {
    if (!enabled) {
      return sink;
    }
    return (outcome, result, receipt) -> {
      recordEnd(outcome, 1, receipt.elapsed(), receipt.attempts());
      sink.ended(outcome, result, receipt);
    };
  }

  /** Returns the batch with a sink that records the outcomes of its elements and passes them on. */
  TaskBatch observe(TaskBatch batch) {
    return enabled ? new TaskBatch(batch.pending(), new RecordingSink(batch.sink())) : batch;
  }

  private final class RecordingSink implements TaskBatch.Sink {

    private final TaskBatch.Sink next;

    RecordingSink(TaskBatch.Sink next) {
      this.next = next;
    }

    @Override
    public void elementsEnded(
        TaskBatch.ElementResults results,
        TaskBatch.Receipts ofCompleted,
        TaskBatch.Receipts ofFailed) {
      recordElements(results);
      next.elementsEnded(results, ofCompleted, ofFailed);
    }

    @Override
    public void ended(TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {
      recordEnd(outcome, elements.length, receipts.elapsed(), receipts.attempts());
      next.ended(outcome, elements, receipts);
    }
  }

  private void recordElements(TaskBatch.ElementResults results) {
    int accepted = 0;
    for (int element : results.elements()) {
      accepted += element == PendingElements.LATE ? 0 : 1;
    }
    int failures = 0;
    for (int position : results.flawPositions()) {
      failures +=
          results.elementAt(position) == PendingElements.LATE || failures == accepted ? 0 : 1;
    }
    failed.tasks().add(failures);
    completed.tasks().add(accepted - failures);
  }

  private void recordEnd(
      TaskOutcome outcome, int tasks, Duration elapsed, List<Receipt.Attempt> attempts) {
    OutcomeMeters meters = metersOf(outcome);
    meters.tasks().add(tasks);
    meters.elapsed().recordNanos(elapsed.toNanos());
    for (Receipt.Attempt attempt : attempts) {
      if (attempt.number() > 1) {
        repeated.increment();
      }
      if (attempt.end() == Receipt.End.LOST || attempt.end() == Receipt.End.SUSPECTED) {
        lost.increment();
      }
    }
  }

  private OutcomeMeters metersOf(TaskOutcome outcome) {
    return switch (outcome) {
      case TaskOutcome.Completed _ -> completed;
      case TaskOutcome.Failed _ -> failed;
      case TaskOutcome.Rejected _ -> rejected;
      case TaskOutcome.Cancelled _ -> cancelled;
      case TaskOutcome.Unknown _ -> unknown;
    };
  }
}
