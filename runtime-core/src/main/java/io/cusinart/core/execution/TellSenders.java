package io.cusinart.core.execution;

import io.cusinart.core.protocol.context.ActorHeader;
import java.lang.ref.WeakReference;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Finds the task or the actor on whose behalf a thread tells spawned actors. Thread-safe. */
public final class TellSenders {

  /** Threads may outlive their task and its build, so the reference is weak. */
  private static final ThreadLocal<@Nullable WeakReference<Tells>> INHERITED =
      new InheritableThreadLocal<>() {
        @Override
        protected @Nullable WeakReference<Tells> childValue(
            @Nullable WeakReference<Tells> ofParent) {
          return BodyThreads.caller() instanceof TaskAttempt attempt
              ? new WeakReference<>(attempt.body().views.tells())
              : ofParent;
        }
      };

  private TellSenders() {}

  /** Lets the threads that bodies start on the calling thread tell on their behalf. */
  static void passToNewThreads() {
    INHERITED.set(null);
  }

  /**
   * Returns the tells of the task or actor that runs on the calling thread, or has started it.
   * Returns null if there is none, or if it has ended.
   */
  public static @Nullable Tells ofCaller() {
    Tells tells =
        BodyThreads.caller() instanceof TaskAttempt attempt
            ? attempt.body().views.tells()
            : inherited();
    return tells == null || tells.isClosed() ? null : tells;
  }

  /** Tests if an actor may be waiting for the calling thread. */
  public static boolean mayHoldActor() {
    Tells tells = ofCaller();
    return tells != null && tells.mayHoldActor();
  }

  /** The runtime starts threads on demand, which then work for all tasks. */
  private static @Nullable Tells inherited() {
    WeakReference<Tells> inherited = INHERITED.get();
    return inherited == null || Thread.currentThread().getName().startsWith(PoolThreads.PREFIX)
        ? null
        : inherited.get();
  }

  /** Returns the actor whose factory or calls a body runs, if any. */
  public static @Nullable UUID actorOf(CallingBody body) {
    return body instanceof TaskAttempt attempt ? attempt.body().views.actor() : null;
  }

  /** Returns the nearest actor that has submitted a body, directly or through other tasks. */
  static @Nullable UUID actorAbove(@Nullable CallingBody body) {
    return body instanceof TaskAttempt attempt
        ? ActorHeader.actorAbove(attempt.task().originOrNone().headers())
        : null;
  }
}
