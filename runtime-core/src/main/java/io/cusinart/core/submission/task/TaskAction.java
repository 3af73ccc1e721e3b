package io.cusinart.core.submission.task;

import java.util.List;
import java.util.Set;

/** An action that {@link TaskStateMachine} decides on and its caller must perform. Immutable. */
public sealed interface TaskAction {

  /** Do nothing: the event requires no action. */
  record Wait() implements TaskAction {}

  /**
   * Do nothing, because the event came too late: it is a duplicate, or comes from a node that is
   * gone for good.
   */
  record Drop() implements TaskAction {}

  /**
   * Place an attempt and send it.
   *
   * @param attempt number of the attempt, from 1
   * @param avoid incarnations that already had or rejected the task
   */
  record Dispatch(int attempt, Set<Long> avoid) implements TaskAction {}

  /**
   * Wait for a delay that grows with each failure, then call {@link
   * TaskStateMachine#resumeAfterPause}.
   *
   * @param failures number of attempts whose body threw, at least 1
   * @param why message of the latest failure
   * @param minNanos the delay that the latest failure asks for, or 0
   */
  record Pause(int failures, String why, long minNanos) implements TaskAction {

    /** Creates a pause that depends only on the number of failures. */
    public Pause(int failures, String why) {
      this(failures, why, 0);
    }
  }

  /** Send the attempt that was just placed. */
  record Send() implements TaskAction {}

  /** Ask the nodes of these attempts to abandon them. */
  record Revoke(List<Attempt> attempts) implements TaskAction {}

  /** End the task with this outcome. Occurs exactly once. */
  record End(TaskOutcome outcome) implements TaskAction {}
}
