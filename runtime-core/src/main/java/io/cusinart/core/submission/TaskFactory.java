package io.cusinart.core.submission;

import io.cusinart.api.TaskId;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.util.concurrent.atomic.AtomicLong;

/** Numbers and creates the tasks of one engine. Thread-safe. */
final class TaskFactory {
  private final SubmitterEnvironment environment;
  private final PendingTasks.Dependencies dependencies;
  private final TaskMetrics metrics;
  private final AtomicLong sequence = new AtomicLong();

  TaskFactory(
      PendingTasks.Dependencies dependencies,
      TaskMetrics metrics,
      SubmitterEnvironment environment) {
    this.environment = environment;
    this.dependencies = dependencies;
    this.metrics = metrics;
  }

  TaskId nextId(EncodedTask task) {
    return new TaskId(dependencies.incarnation(), sequence.getAndAdd(task.outcomes()) + 1);
  }

  /** Makes the sequence numbers of new tasks higher than those of the previous incarnation. */
  void continueAfter(TaskFactory previous) {
    sequence.addAndGet(previous.sequence.get());
  }

  PendingTask createTask(
      TaskId id, EncodedTask task, PendingTask.Terms terms, PendingTask.Sink sink) {
    TaskStateMachine machine = dependencies.stateMachines().apply(task.options());
    return new PendingTask(id, task, terms, machine, metrics.observe(sink), environment.nanoTime());
  }

  PendingTask createBatch(EncodedTask task, PendingTask.Terms terms, TaskBatch batch) {
    TaskStateMachine machine = dependencies.stateMachines().apply(task.options());
    return PendingTask.of(
        nextId(task), task, terms, machine, metrics.observe(batch), environment.nanoTime());
  }
}
