package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A request in the queue of its entity. It fails at its deadline while it waits, but not while it
 * is being sent, when it may take effect. Thread-safe.
 */
final class QueuedRequest<R> {

  private final String type;
  private final String id;
  private final EntityRequest<R> request;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final CompletableFuture<Long> deadline = new CompletableFuture<>();
  private final CompletableFuture<R> reply = new CompletableFuture<>();
  private volatile boolean alone;
  private volatile boolean first;
  private boolean sending;
  private boolean expired;

  QueuedRequest(
      String type, String id, EntityRequest<R> request, Scheduler scheduler, Duration timeout) {
    this.type = type;
    this.id = id;
    this.request = request;
    this.scheduler = scheduler;
    this.timeout = timeout;
  }

  EntityRequest<R> request() {
    return request;
  }

  CompletableFuture<R> reply() {
    return reply;
  }

  Duration timeout() {
    return timeout;
  }

  /** Records that no request is ahead of this one, which therefore needs no timer. */
  void markFirst() {
    first = true;
  }

  /** Starts the timer, since the request's turn may never come if the entity loops on this node. */
  void startTimeout() {
    long nanos = scheduler.nanoTime() + timeout.toNanos();
    if (!first) {
      Registration timer = scheduler.after(timeout, this::expire);
      var _ = reply.whenComplete((_, _) -> timer.close());
    }
    deadline.complete(nanos);
  }

  CompletionStage<?> whenTimeoutStarted() {
    return deadline;
  }

  long deadlineNanos() {
    return deadline.resultNow();
  }

  boolean isBatchable() {
    return !alone && deadline.isDone();
  }

  /** Keeps this request out of further batches. */
  void sendAlone() {
    alone = true;
  }

  /** Begins an attempt. Returns false, and fails the request, if it is too late. */
  boolean beginSending() {
    return setSending(true);
  }

  /** Ends an attempt. Unless it has a reply, the request waits again. */
  void endSending() {
    if (!reply.isDone()) {
      var _ = setSending(false);
    }
  }

  private boolean setSending(boolean wanted) {
    synchronized (this) {
      expired |= scheduler.nanoTime() - deadlineNanos() >= 0;
      sending = wanted && !expired;
      if (!expired) {
        return true;
      }
    }
    reply.completeExceptionally(tooLate());
    return false;
  }

  /** Fails the request now if it waits, and otherwise as soon as it would wait again. */
  void expire() {
    synchronized (this) {
      expired = true;
      if (sending) {
        return;
      }
    }
    reply.completeExceptionally(tooLate());
  }

  private RuntimeFailure tooLate() {
    return EntityClient.unavailable(
        "earlier commands to [%s] took too long".formatted(EntityDefinition.keyOf(type, id)));
  }
}
