package io.cusinart.core.submission.scheduling;

import io.cusinart.api.Outcome;
import io.cusinart.core.settings.ExecutionSettings;
import java.time.Duration;
import java.util.Optional;

/**
 * Applies the limits of the workers' queues to single tasks that wait on their submitter instead,
 * so that an overloaded cluster rejects them early. The inputs of jobs are not limited in this way,
 * because a job waits. Thread-safe.
 */
public record HoldAdmission(ExecutionSettings settings, WorkerWindows windows) {
  private static final long MIN_RETRY_NANOS = 10_000_000;
  private static final long MAX_RETRY_NANOS = 30_000_000_000L;

  /**
   * With fewer tasks ahead, the predicted wait is too uncertain to reject a task for its deadline.
   */
  private static final int MIN_TASKS_AHEAD = 8;

  /** The tasks that wait before a new one, and their measured run time. */
  public record Ahead(int tasks, double nanos) {}

  /** The reason why a task is not held. */
  public record Refusal(Outcome.Reason reason, String detail, Duration retryAfter) {}

  /** Returns the refusal of a task with this much time left, or empty if it may wait. */
  public Optional<Refusal> check(
      ClusterView view, TaskRequest request, WorkerWindows.Lane lane, Ahead ahead, long leftNanos) {
    int workers = 0;
    int threads = 0;
    for (int i = 0; i < view.upCount(); i++) {
      if (IneligibilityReason.of(view.up(i), request) == IneligibilityReason.NONE) {
        workers++;
        threads += windows.threads(view.up(i), lane);
      }
    }
    if (workers == 0) {
      return Optional.empty();
    }
    long waitNanos = ClampedNanos.of(ahead.nanos() / threads);
    if (ahead.tasks() >= (long) settings.queueBound() * workers + threads) {
      return refuse(
          Outcome.Reason.QUEUE_FULL,
          ahead,
          waitNanos,
          settings.queueBound() + " for each worker (cusinart.execution.queue-bound)");
    }
    Duration bound = settings.lanes().backlogBound();
    if (waitNanos > bound.toNanos()) {
      return refuse(
          Outcome.Reason.QUEUE_FULL,
          ahead,
          waitNanos,
          bound.toMillis() + " ms (cusinart.execution.backlog-bound)");
    }
    if (leftNanos <= 0 && ahead.tasks() >= MIN_TASKS_AHEAD) {
      return Optional.of(
          new Refusal(
              Outcome.Reason.DEADLINE_UNREACHABLE,
              "its timeout passed before a worker could take it; allow more time with Options.withTimeout",
              Duration.ofNanos(MIN_RETRY_NANOS)));
    }
    return waitNanos > leftNanos && ahead.tasks() >= MIN_TASKS_AHEAD
        ? refuse(
            Outcome.Reason.DEADLINE_UNREACHABLE,
            ahead,
            waitNanos,
            leftNanos / 1_000_000 + " ms (Options.withTimeout)")
        : Optional.empty();
  }

  private static Optional<Refusal> refuse(
      Outcome.Reason reason, Ahead ahead, long waitNanos, String limit) {
    String detail =
        "%s tasks wait for a thread, for about %s ms, and the limit is %s; use map, or raise the limit"
            .formatted(ahead.tasks(), waitNanos / 1_000_000, limit);
    Duration retryAfter =
        Duration.ofNanos(Math.clamp(waitNanos / 10, MIN_RETRY_NANOS, MAX_RETRY_NANOS));
    return Optional.of(new Refusal(reason, detail, retryAfter));
  }
}
