package io.cusinart.core.submission;

import io.cusinart.api.TaskId;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives operators a view of the pending and the recently completed tasks of an engine. Thread-safe.
 * Each call takes time proportional to the number of pending tasks.
 */
final class TaskInspector {

  private final SubmitterEnvironment environment;
  private final Collection<PendingTask> entries;
  private final CompletedTaskHistory history = new CompletedTaskHistory();

  /** The tasks that did not complete at their first attempt, which many others must not evict. */
  private final CompletedTaskHistory exceptional = new CompletedTaskHistory();

  /**
   * Creates an inspector.
   *
   * @param entries live view of the pending tasks
   */
  TaskInspector(Collection<PendingTask> entries, SubmitterEnvironment environment) {
    this.environment = environment;
    this.entries = entries;
  }

  /** Adds a task that has ended to the history. */
  void recordEnd(PendingTask entry, TaskOutcome outcome) {
    CompletedTaskHistory.CompletedTask ended = entry.toHistory();
    history.add(ended);
    boolean failed =
        !(outcome instanceof TaskOutcome.Completed)
            || (entry.batch != null && entry.batch.pending().hasFailures());
    if (failed || entry.machine.startedOrLost() > 1) {
      exceptional.add(ended);
    }
  }

  /** Returns the tasks that have ended: first those that failed or were repeated, then the rest. */
  Stream<EndedTask> endedTasks() {
    return Stream.concat(exceptional.newestFirst(), history.newestFirst())
        .distinct()
        .map(each -> new EndedTask(each.trace().get(), each.outcomes()));
  }

  /** Returns the pending tasks that were submitted first. */
  List<PendingTaskSummary> listTasks(int limit) {
    long now = environment.nanoTime();
    return entries.stream()
        .sorted(Comparator.comparingLong(entry -> entry.submittedNanos - now))
        .limit(limit)
        .map(entry -> entry.summarize(now))
        .toList();
  }

  /**
   * Returns the trace of a pending or recently completed task, or of the batch that contains this
   * element.
   */
  Optional<TaskTrace> traceOf(TaskId task) {
    return entries.stream()
        .filter(entry -> CompletedTaskHistory.covers(entry.id, entry.task.outcomes(), task))
        .findFirst()
        .map(entry -> entry.trace(environment.nanoTime()))
        .or(() -> history.find(task))
        .or(() -> exceptional.find(task));
  }
}
