package io.cusinart.core.submission.task;

import io.cusinart.api.Delivery;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.submission.placement.FailureKind;
import java.time.Duration;

/** The result of one attempt as its node reported it. Immutable. */
public sealed interface AttemptResult {

  /**
   * The body ran and returned.
   *
   * @param reused whether the result was read from the result store
   */
  record Returned(boolean reused) implements AttemptResult {

    /** Creates the result of a body that has computed its value. */
    public Returned() {
      this(false);
    }
  }

  /**
   * The body threw, or the task could not be decoded, or its result could not be sent.
   *
   * @param retryAfterNanos above 0 if the failure is transient: the delay before another attempt
   * @param missingService whether the node lacks a service that another node may have
   */
  record Failed(RuntimeFailure cause, long retryAfterNanos, boolean missingService)
      implements AttemptResult {

    /** Creates a failure that is not specific to its node. */
    public Failed(RuntimeFailure cause, long retryAfterNanos) {
      this(cause, retryAfterNanos, false);
    }

    /** Creates a failure that is not transient. */
    public Failed(RuntimeFailure cause) {
      this(cause, 0);
    }

    /** Returns whether the node may have caused the failure, so that another one should try. */
    public boolean mayBeNodeFault() {
      return FailureKind.ofDelay(retryAfterNanos) == FailureKind.NODE_FAULT;
    }

    /** Returns whether the retry of a task with these options needs a node that has not failed. */
    boolean needsOtherNode(Options options) {
      return mayBeNodeFault()
          && !(options.retryFailures() && cause instanceof RuntimeFailure.ComputationFailed);
    }

    /** Returns whether a task with these options is retried, if it has an attempt left. */
    boolean isRetriedWith(Options options) {
      return (options.retryFailures() || FailureKind.ofDelay(retryAfterNanos).isRetriedByDefault())
          && options.delivery() instanceof Delivery.AtLeastOnce
          && (cause instanceof RuntimeFailure.ComputationFailed || mayBeNodeFault());
    }
  }

  /** The node did not start the attempt. */
  record Refused(Outcome.Reason reason, String detail, Duration retryAfter)
      implements AttemptResult {}

  /** The node abandoned the attempt, on request or because it drains. */
  record GivenUp(boolean started) implements AttemptResult {}
}
