package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.EncodedTask;
import io.cusinart.core.submission.PendingTask;
import io.cusinart.core.submission.PendingTasks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits tasks on behalf of task bodies. Such tasks are one level deeper than their parent and are
 * cancelled with it. If the engine is at its limit, they wait, whereas tasks of programs are
 * rejected. Thread-safe.
 */
final class NestedTasks {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final PendingTasks pendingTasks;

  NestedTasks(PendingTasks pendingTasks) {
    this.pendingTasks = pendingTasks;
  }

  /** Tests if the parent may submit another task even if the engine is at its limit. */
  static boolean mayExceedLimit(CallingBody parent) {
    return parent.tasksOut() < CallingBody.ALWAYS_OUT;
  }

  /** Returns the depth of the tasks of a parent, or of a program for null. */
  static int depthBelow(@Nullable CallingBody parent) {
    return parent == null ? 0 : parent.depth() + 1;
  }

  /** Checks that a task is not nested too deeply to submit another one. */
  static void requireDepth(CallingBody parent) {
    if (parent.depth() >= Request.RunTask.MOST_DEPTH) {
      throw new RuntimeFailure.Invalid(
          "a task at depth %s, the limit, cannot submit another one; end the recursion earlier"
              .formatted(Request.RunTask.MOST_DEPTH));
    }
  }

  /**
   * Removes a task from its parent before its outcome is delivered, so that the parent no longer
   * counts it as unfinished.
   */
  static <T> Consumer<T> removingFromParent(
      @Nullable CallingBody parent, Object child, Consumer<T> sink) {
    return parent == null
        ? sink
        : end -> {
          parent.removeTask(child);
          sink.accept(end);
        };
  }

  /** Counts the outcomes of a batch. After the last one, removes the batch from its parent task. */
  static <O> Consumer<List<Outcome<O>>> countingElements(
      CallingBody parent, Object child, EncodedTask task, Consumer<List<Outcome<O>>> sink) {
    var open = new AtomicInteger(Math.max(1, task.elements()));
    return outcomes -> {
      if (open.addAndGet(-outcomes.size()) == 0) {
        parent.removeTask(child);
      }
      sink.accept(outcomes);
    };
  }

  /** Blocks while the engine is full and the parent has many unfinished tasks. */
  void awaitRoom(CallingBody parent) {
    Thread caller = Thread.currentThread();
    Runnable wake = () -> LockSupport.unpark(caller);
    if (mayExceedLimit(parent) || pendingTasks.hasCapacity(wake)) {
      return;
    }
    parent.releaseSlot();
    try {
      while (!mayExceedLimit(parent)
          && !pendingTasks.hasCapacity(wake)
          && !parent.cancelled()
          && !caller.isInterrupted()) {
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    } finally {
      parent.reclaimSlot();
    }
  }

  /**
   * Adds a task to its parent, which knows it as {@code child}. Must be called before the task is
   * submitted.
   */
  void addChild(CallingBody parent, Object child, PendingTask entry) {
    requireDepth(parent);
    // The child is cancelled on another thread, because the thread that cancels the parent may hold
    // the lock of this task.
    parent.addTask(
        child,
        () -> {
          if (parent.timedOut()) {
            entry.recordTimeoutOfParent();
          }
          pendingTasks
              .completions()
              .execute(() -> pendingTasks.cancel(entry, Outcome.Cause.CALLER));
        });
  }
}
