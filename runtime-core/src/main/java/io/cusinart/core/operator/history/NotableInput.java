package io.cusinart.core.operator.history;

import io.cusinart.api.TaskId;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.protocol.context.JobInput;
import java.util.Optional;

/**
 * The input that stands for an attempt: the one that runs now, or else the slowest. Immutable.
 *
 * @param place empty if the task does not name a job
 * @param nanos its duration, which is that so far if it runs
 */
record NotableInput(TaskId task, Optional<JobInput> place, long nanos) {

  static NotableInput ofRunning(RunningAttempt attempt, long nowNanos) {
    return of(attempt, attempt.currentTask(), attempt.currentInputNanos(nowNanos));
  }

  static NotableInput ofEnded(RunningAttempt attempt, long nowNanos) {
    return attempt
        .slowestElement()
        .map(slowest -> of(attempt, slowest.task(), slowest.nanos()))
        .orElseGet(() -> of(attempt, attempt.currentTask(), attempt.inputNanos(nowNanos)));
  }

  private static NotableInput of(RunningAttempt attempt, TaskId task, long nanos) {
    long offset = task.sequence() - attempt.request().key().task().sequence();
    Optional<JobInput> first = JobInput.in(attempt.request().originOrNone().headers());
    return new NotableInput(task, first.map(each -> each.plus(offset)), nanos);
  }

  /** Returns this input for tools, with {@code otherwise} in place of a missing job. */
  InputTime describe(String otherwise) {
    return new InputTime(
        task.toString(),
        place.map(JobInput::describeJob).orElse(otherwise),
        place.map(JobInput::describeInput).orElse(""),
        nanos / 1_000,
        place.map(JobInput::jobId).orElse(""));
  }
}
