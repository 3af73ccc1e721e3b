package io.cusinart.core.execution;

import io.cusinart.api.Stages;
import io.cusinart.core.internal.context.StateHeader;
import io.cusinart.core.internal.context.StateSession;
import io.cusinart.core.internal.context.StateToken;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/** The writes to replicated state that an attempt must see, and those it reports. Thread-safe. */
final class AttemptWrites {

  private final TaskAttempt attempt;
  private final StateSession session;
  private volatile boolean usesState;
  private volatile boolean hasChildren;

  AttemptWrites(TaskAttempt attempt) {
    this.attempt = attempt;
    this.session = (StateSession) attempt.context().services().byType().apply(StateSession.class);
  }

  /** Waits, the first time, until the running state of this worker has the submitter's writes. */
  void beforeStateCall() {
    if (!usesState) {
      StateToken required = StateHeader.read(attempt.task().originOrNone().headers());
      awaitUnlessCancelled(session.catchUp(required));
      usesState = true;
    }
  }

  /** Throws nothing on an interrupt, because an interrupted body may still call the state. */
  private void awaitUnlessCancelled(CompletableFuture<Void> visible) {
    attempt.setFetching(true);
    try {
      Stages.join(visible);
    } catch (CancellationException _) {
      if (!attempt.cancelled()) {
        visible.join();
      }
    } finally {
      attempt.setFetching(false);
    }
  }

  /** Records that the body may submit tasks, whose writes then count as its own. */
  void beforeSubmission() {
    hasChildren = true;
    awaitHeldCalls();
  }

  /** Lets the writes take effect that the body has made while the state was starting. */
  void awaitHeldCalls() {
    if (usesState) {
      session.awaitHeldCalls();
    }
  }

  /** Returns a token that covers the writes of the body and of its completed tasks. */
  StateToken token() {
    StateToken own = usesState ? session.writes() : StateToken.NONE;
    return hasChildren ? own.merge(session.received()) : own;
  }
}
