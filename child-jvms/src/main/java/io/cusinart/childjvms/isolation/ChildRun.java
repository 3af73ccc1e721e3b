package io.cusinart.childjvms.isolation;

import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.blocks.ResultTransfer;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** One task or slice in a child JVM, as its worker sees it. Thread-safe. */
final class ChildRun {
  final Request.RunTask task;
  final ChildJvms.Attempt attempt;

  /** The last reply of the child, or the failure that stands for its end. */
  final CompletableFuture<Reply> last = new CompletableFuture<>();

  private final TaskContext context;
  private final ChildJvms.@Nullable Slice slice;
  private final SliceTimer timer = new SliceTimer();
  private final ResultTransfer result;
  private final Thread thread = Thread.currentThread();
  private volatile boolean waiting;

  /**
   * Creates the run of the calling thread's task, with the locations of its inputs on this worker.
   */
  ChildRun(
      Request.RunTask task,
      TaskContext context,
      ChildJvms.Attempt attempt,
      ChildJvms.@Nullable Slice slice,
      BlockService blocks) {
    Origin origin = task.originOrNone();
    Payload inputs = origin.inputs();
    this.task =
        new Request.RunTask(
            task.key(),
            task.remainingNanos(),
            0,
            task.blocking(),
            task.priority(),
            task.computation(),
            task.input(),
            null,
            task.depth(),
            inputs == null
                ? origin
                : origin.withInputs(new Payload(blocks.locateHere(inputs.bytes()))));
    this.context = context;
    this.attempt = attempt;
    this.slice = slice;
    this.result = blocks.transferOf(task.key().task(), task.key().number());
  }

  /** Returns the request for the child that has taken this run. Must be called only once. */
  Request.RunTask order() {
    return slice == null ? task : slice.extend(task);
  }

  /** Returns the task, or the element that the slice has reached. */
  TaskContext running() {
    return slice == null ? context : slice.running();
  }

  long program() {
    return task.originOrNone().programOf(task.key().task());
  }

  boolean isCancelled() {
    return context.cancelled();
  }

  /** Tests if the task waits for its nested tasks. */
  boolean isWaiting() {
    return waiting;
  }

  /** Applies a message about this task, other than its last reply. Called by the link's reader. */
  void onMessage(Object message, ClassLoader own) {
    switch (message) {
      case Reply.Reported(_, double fraction, String note) when fraction > 0 || !note.isEmpty() ->
          running().progress(fraction, note);
      case Reply.Partial _, Reply.WithWrites _ when slice != null -> {
        timer.start();
        slice.onResult((Reply) message);
      }
      case Reply.Located place -> attempt.onLocated(place);
      case ChildMessage.Stored stored -> result.receive(stored.chunk());
      case ChildMessage.Decoded decoded -> onDecoded(decoded, own);
      case ChildMessage.FailedInput failed -> attempt.onInputFailed(running().id(), failed.text());
      case ChildMessage.Waiting change -> {
        waiting = change.waiting();
        LockSupport.unpark(thread);
      }
      default -> {}
    }
  }

  private void onDecoded(ChildMessage.Decoded decoded, ClassLoader own) {
    ChildJvms.Build build = attempt.build();
    try {
      attempt.onDecoded(
          Class.forName(decoded.type(), false, build == null ? own : build.loader()),
          decoded.name());
    } catch (ClassNotFoundException | LinkageError _) {
      // The build was unloaded after a cancellation. The task then has no name, and no replay.
    }
  }

  /** Ends the task with its last reply. Called once, by the link's reader. */
  void end(Reply reply) {
    Reply inner = reply instanceof Reply.WithWrites both ? both.reply() : reply;
    Optional<String> noRoom = result.finish(inner instanceof Reply.Completed);
    last.complete(noRoom.isPresent() ? new Reply.Unusable(task.key(), noRoom.get()) : reply);
    LockSupport.unpark(thread);
  }

  /**
   * Waits for the end of the task, and releases its slot while the task waits for nested ones.
   * Returns false after an interrupt.
   */
  boolean await(ChildLink link) {
    boolean released = false;
    try {
      while (!last.isDone() && !Thread.interrupted() && !context.cancelled()) {
        if (waiting != released) {
          released = !released;
          attempt.setWaiting(released);
        } else if (slice != null && timer.takeExpiry()) {
          // The running element is now the last one in the child too, and reports its progress.
          var _ = link.send(new Request.Recall(task.key()));
          slice.onOverdue();
        } else {
          timer.park(link);
        }
      }
      return last.isDone();
    } finally {
      if (released) {
        attempt.setWaiting(false);
      }
    }
  }
}
