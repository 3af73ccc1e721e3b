package io.cusinart.core.execution;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.NamedJobHeader;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells which threads of this JVM run task bodies, for all its nodes. Thread-safe.
 *
 * <p>Code that waits for the end of bodies must check this first: on the thread of a body it would
 * wait for itself.
 */
public final class BodyThreads {

  private static final ThreadLocal<@Nullable CallingBody> BODY = new ThreadLocal<>();

  private BodyThreads() {}

  /** Sets the body that the calling thread runs; null for none. */
  static void mark(@Nullable CallingBody body) {
    BODY.set(body);
  }

  /** Tests if the calling thread runs a body. */
  public static boolean isCurrent() {
    return BODY.get() != null;
  }

  /** Returns the body that the calling thread runs, or null if it runs none. */
  public static @Nullable CallingBody caller() {
    return BODY.get();
  }

  /**
   * Announces a call to replicated state. On the thread of a body, the first one blocks until the
   * worker has the writes of the task's submitter.
   */
  public static void beforeStateCall() {
    if (BODY.get() instanceof TaskAttempt attempt) {
      attempt.body().writes().beforeStateCall();
    }
  }

  /**
   * Makes the result of the calling body wait for the replication of writes to replicated state,
   * and may block as {@link #beforeStateCall} does. Returns a test, for any thread, of whether that
   * result still covers a write that has been made; it is false if the caller runs no body.
   */
  public static BooleanSupplier coverStateWrites() {
    return BODY.get() instanceof TaskAttempt attempt
        ? attempt.body().writes().cover()
        : () -> false;
  }

  /**
   * Waits until a second worker has the calling body's writes to replicated state, for a result
   * that leaves the worker by another way than its reply.
   */
  public static void awaitStateReplication() {
    if (BODY.get() instanceof TaskAttempt attempt) {
      attempt.body().writes().awaitReplication();
    }
  }

  /**
   * Lets what the calling body opens through its services, such as the streams of the file store,
   * stay open until the result is closed.
   */
  public static AttemptScopes.Kept keepServices() {
    return scopesOfCaller().orElseGet(AttemptScopes::new).keepViews();
  }

  /** Returns the view that the calling task or actor has of a service; empty on other threads. */
  public static Optional<Object> viewOfCaller(AttemptScoped service) {
    return scopesOfCaller().map(scopes -> scopes.viewOfOwner(service));
  }

  /**
   * Keeps the result of the calling body from being stored if its task is going to fail.
   *
   * @throws RuntimeFailure if a tell of the body has failed, or it has left something unfinished
   */
  public static void requireFinished() {
    scopesOfCaller().ifPresent(scopes -> scopes.onTaskEnd(true));
  }

  /**
   * Returns the name that a program has given to the job with keys of the calling thread's task.
   */
  public static Optional<String> keyedJobOfCaller() {
    return caller() instanceof TaskAttempt attempt
        ? NamedJobHeader.nameIn(attempt.task().originOrNone().headers())
        : Optional.empty();
  }

  static Optional<AttemptScopes> scopesOfCaller() {
    return BODY.get() instanceof TaskAttempt attempt
        ? Optional.of(attempt.body().views)
        : Optional.empty();
  }

  /** Takes a lock. If the calling body must wait for it, other tasks may run meanwhile. */
  public static void lockWithoutSlot(Lock lock) throws InterruptedException {
    // Unlike tryLock(), this respects the order of a fair lock.
    if (lock.tryLock(0, TimeUnit.NANOSECONDS)) {
      return;
    }
    Optional<CallingBody> body = Optional.ofNullable(BODY.get());
    body.ifPresent(CallingBody::releaseSlot);
    try {
      lock.lockInterruptibly();
    } finally {
      body.ifPresent(CallingBody::reclaimSlot);
    }
  }

  /** Describes an exception as if the body that the calling thread runs had thrown it. */
  public static Reply.Flaw describe(Throwable thrown) {
    Reply.Flaw text = ThrowableFormatter.of(thrown);
    return BODY.get() instanceof TaskAttempt attempt
        ? attempt.body().complete(text, thrown, 0)
        : text;
  }

  /**
   * Records a failure that the calling thread's body returns within its result, as the failed call
   * of an actor. It is ignored if a cancellation may have caused it.
   */
  public static void recordFailure(Reply.Flaw flaw) {
    if (BODY.get() instanceof TaskAttempt attempt && !attempt.cancelled()) {
      attempt.body().failures().recordFlaw(attempt.id(), attempt.task().input(), flaw);
    }
  }

  /**
   * Performs an action on behalf of this body: tasks that it submits become tasks of the body,
   * regardless of the calling thread. Has no effect on a thread that already runs a body.
   */
  public static <T> T as(@Nullable CallingBody body, Supplier<T> action) {
    CallingBody before = BODY.get();
    if (body == null || before != null) {
      return action.get();
    }
    BODY.set(body);
    try {
      return action.get();
    } finally {
      BODY.remove();
    }
  }
}
