package io.cusinart.core.execution;

import io.cusinart.api.TaskId;
import io.cusinart.api.internal.TimeoutPlaces;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.ActorHeader;
import io.cusinart.core.serialization.exceptions.BodyFrames;
import io.cusinart.core.serialization.exceptions.ProgramLines;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a submitter where the body of an attempt is. At the attempt's timeout, it also records the
 * running task as failed, and warns the program. Thread-safe.
 */
final class AttemptLocator {

  private static final int MAX_FRAMES = 60;

  private final TaskAttempt attempt;
  private final RunningAttempt view;

  /** Guarded by this object. */
  private boolean recorded;

  AttemptLocator(TaskAttempt attempt) {
    this.attempt = attempt;
    this.view = new RunningAttempt(attempt);
  }

  /** Reports the place of an attempt, unless there is none, or it was cancelled already. */
  static void locate(@Nullable TaskAttempt attempt, boolean timedOut) {
    if (attempt != null && !attempt.cancelled()) {
      if (timedOut) {
        attempt.timedOut = true;
      }
      new AttemptLocator(attempt).inspect(timedOut);
    }
  }

  private void inspect(boolean timedOut) {
    Optional<ChildJvms.Place> child = view.child();
    if (child.isPresent()) {
      child.get().locator().accept(timedOut);
    } else {
      view.thread().ifPresent(thread -> report(framesOf(thread), timedOut));
    }
  }

  /** A wait for tells becomes the innermost frame, which submitters show as the task's line. */
  private List<String> framesOf(Thread thread) {
    Optional<String> actor = attempt.body().views.describeAwaitedActor();
    List<String> frames = BodyFrames.of(thread, MAX_FRAMES);
    if (actor.isEmpty()) {
      return frames;
    }
    String line = ProgramLines.find(frames).orElse("its end");
    return Stream.concat(Stream.of(line + TimeoutPlaces.TELLS_WAIT + actor.get()), frames.stream())
        .toList();
  }

  /** Reports the frames of the element that runs now. */
  void report(List<String> frames, boolean timedOut) {
    TaskId task = view.currentTask();
    long ranNanos = System.nanoTime() - attempt.startedNanos();
    attempt.tell(
        new Reply.Located(
            attempt.task().key(),
            (int) (task.sequence() - attempt.id().sequence()),
            timedOut,
            ranNanos,
            ThrowableFormatter.cut(String.join("\n", frames), ThrowableFormatter.MAX_STACK_CHARS)));
    if (timedOut) {
      Optional<String> line = ProgramLines.find(frames);
      // Tasks of the runtime's services have neither a line of a program nor a job.
      if (line.isPresent() || view.describeInput(task).isPresent()) {
        keep(task, line, timeoutOf(ranNanos, frames));
      }
    }
  }

  private static Reply.Flaw timeoutOf(long ranNanos, List<String> frames) {
    String type = TimeoutException.class.getName();
    String message = "%s %s ms".formatted(TaskScopes.TIMED_OUT, ranNanos / 1_000_000);
    return new Reply.Flaw(type, message, ProgramLines.toTrace(type + ": " + message, frames));
  }

  private void warn(TaskId task, String line) {
    attempt
        .context()
        .services()
        .scopes()
        .get()
        .warnProgram(
            attempt.program(),
            "timeout",
            ("Task [%s]%s has timed out at %s; `cusinart replay %s` runs it again."
                    + " Further timeouts of this program are not logged")
                .formatted(
                    task, view.describeInput(task).map(", %s,"::formatted).orElse(""), line, task));
  }

  /**
   * Records the task on another thread, because that encodes its shared values. A body that ends
   * waits for the recording before it releases its inputs.
   */
  private void keep(TaskId task, Optional<String> line, Reply.Flaw flaw) {
    AttemptFailures failures = attempt.body().failures();
    // A task that waits for its own is not the one to warn of. An actor's call has no replay.
    boolean warns =
        !view.waitsForTasks() && !ActorHeader.isIn(attempt.task().originOrNone().headers());
    Runnable recording =
        () ->
            runOnce(() -> {
              if (failures.mark(task, flaw)) {
                line.filter(_ -> warns).ifPresent(each -> warn(task, each));
                view.snapshot(task).ifPresent(each -> failures.keep(each, flaw));
              }
            });
    if (attempt.body().views.beforeClose(recording)) {
      Thread.ofVirtual().name("cusinart-timeout").start(recording);
    }
  }

  private synchronized void runOnce(Runnable recording) {
    if (!recorded) {
      recorded = true;
      recording.run();
    }
  }
}
