package io.cusinart.core.submission.task;

/** Events for tests of {@link TaskStateMachine}. */
final class TaskEvents {

  private TaskEvents() {}

  static TaskAction endAttempt(
      TaskStateMachine machine, int attempt, long incarnation, AttemptResult result) {
    return machine.attemptEnded(attempt, incarnation, result, 5, 7);
  }
}
