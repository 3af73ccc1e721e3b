package io.cusinart.core.execution;

import io.cusinart.api.Outcome;

/** Thrown if a worker cannot start a task that another worker may be able to run. */
public final class TaskRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Outcome.Reason reason;

  /** Creates the refusal of a worker that lacks the task's code. */
  public TaskRefusedException(String detail) {
    this(Outcome.Reason.NO_ELIGIBLE_NODE, detail);
  }

  /** Creates a refusal with this reason. */
  public TaskRefusedException(Outcome.Reason reason, String detail) {
    super(detail, null, false, false);
    this.reason = reason;
  }

  Outcome.Reason reason() {
    return reason;
  }
}
