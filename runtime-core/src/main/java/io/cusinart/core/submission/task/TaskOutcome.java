package io.cusinart.core.submission.task;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import java.time.Duration;

/** The outcome of a task before its result is decoded. Mirrors {@link Outcome}. Immutable. */
public sealed interface TaskOutcome {

  /** The body returned; its result is in the reply that was just handled. */
  record Completed() implements TaskOutcome {}

  /** The body threw, or the task can never run. */
  record Failed(RuntimeFailure cause) implements TaskOutcome {}

  /** The task was provably never started. */
  record Rejected(Outcome.Reason reason, String detail, Duration retryAfter)
      implements TaskOutcome {}

  /** The task was cancelled, as its nodes confirmed. */
  record Cancelled(boolean started, Outcome.Cause by) implements TaskOutcome {}

  /** The task may or may not have run. */
  record Unknown(String detail) implements TaskOutcome {}
}
