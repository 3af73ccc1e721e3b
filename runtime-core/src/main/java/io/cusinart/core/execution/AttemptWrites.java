package io.cusinart.core.execution;

import io.cusinart.api.Stages;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.StateHeader;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.protocol.context.StateToken;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** The writes to replicated state that an attempt must see, and those it reports. Thread-safe. */
final class AttemptWrites {

  private final TaskAttempt attempt;
  private final StateSession session;

  /**
   * An object of its own, so that a handle which outlives the attempt does not keep it in memory.
   */
  private final AtomicBoolean running = new AtomicBoolean(true);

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

  /** See {@link BodyThreads#coverStateWrites}. */
  BooleanSupplier cover() {
    beforeStateCall();
    return running::get;
  }

  /** See {@link BodyThreads#awaitStateReplication}. */
  void awaitReplication() {
    awaitHeldCalls();
    CompletableFuture<Void> replicated = replicate();
    if (!replicated.isDone()) {
      attempt.releaseSlot();
      try {
        awaitUnlessCancelled(replicated);
      } finally {
        attempt.reclaimSlot();
      }
    }
  }

  /** Waits for the replication without releasing the slot, if the caller is the body. */
  void pauseBody() {
    if (attempt.equals(BodyThreads.caller())) {
      awaitUnlessCancelled(replicate());
    }
  }

  /** Completes when the regular replication has taken the writes so far to a second worker. */
  CompletableFuture<Void> whenReplicated() {
    return usesState ? session.whenReplicated() : CompletableFuture.completedFuture(null);
  }

  /**
   * Replicates the writes so far. Later ones, of threads that the body has left, wait themselves.
   */
  CompletableFuture<Void> end() {
    running.set(false);
    return replicate();
  }

  private CompletableFuture<Void> replicate() {
    return usesState ? session.replicate() : CompletableFuture.completedFuture(null);
  }

  /** Adds a token that covers the writes of the body and of its completed tasks. */
  Reply addTo(Reply reply) {
    StateToken own = usesState ? session.writes() : StateToken.NONE;
    return Reply.WithWrites.of(reply, hasChildren ? own.merge(session.received()) : own);
  }
}
