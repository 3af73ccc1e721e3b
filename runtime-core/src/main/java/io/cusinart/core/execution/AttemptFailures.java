package io.cusinart.core.execution;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.Payload;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each failed input of one attempt to its worker once, for the timeline and for the list of
 * failures. Thread-safe. Recording may block.
 */
final class AttemptFailures {
  private static final Logger LOG = LoggerFactory.getLogger(AttemptFailures.class);

  private final TaskAttempt attempt;

  // Guarded by this object.
  private RunningAttempt.@Nullable Failure first;
  private @Nullable TaskId latest;

  AttemptFailures(TaskAttempt attempt) {
    this.attempt = attempt;
  }

  synchronized Optional<RunningAttempt.Failure> first() {
    return Optional.ofNullable(first);
  }

  /** Marks an input as failed. Returns false if it was marked already, and must not be kept. */
  synchronized boolean mark(TaskId task, Reply.Flaw flaw) {
    if (first == null) {
      first = new RunningAttempt.Failure(task, flaw.type());
    }
    boolean fresh = !task.equals(latest);
    latest = task;
    return fresh;
  }

  /** Keeps an input that was {@linkplain #mark marked}. */
  void keep(TaskSnapshot task, Reply.Flaw flaw) {
    try {
      attempt.context().services().scopes().get().recordFailure(task, flaw);
    } catch (RuntimeException | Error notKept) { // the submitter must still get its reply
      LOG.debug("The failure of task [{}] was not kept", task.id(), notKept);
    }
  }

  /** Records an input whose body has thrown an exception, and returns that error. */
  Reply.Flaw recordException(TaskId task, Payload input, Reply.Flaw flaw) {
    if (mark(task, flaw)) {
      keep(attempt.body().snapshot(task, input), flaw);
    }
    return flaw;
  }

  /**
   * Records an input that has no result, unless its exception is recorded. Otherwise it has failed
   * outside its body, so a replay would not show why.
   */
  void recordFlaw(TaskId task, Payload input, Reply.Flaw flaw) {
    Reply.Flaw typed =
        flaw.type().isEmpty()
            ? new Reply.Flaw(RuntimeFailure.Invalid.class.getName(), flaw.message(), "")
            : flaw;
    if (mark(task, typed)) {
      keep(attempt.body().snapshot(task, input).withoutReplay(), typed);
    }
  }

  /** Records the failure in the last reply of an attempt, if it has one, and then the attempt. */
  static void recordEnd(TaskAttempt attempt, Reply last) {
    switch (last) {
      case Reply.WithWrites both -> {
        recordEnd(attempt, both.reply());
        return;
      }
      case Reply.Threw threw -> recordCurrent(attempt, threw.flaw());
      case Reply.Unusable(_, String message) ->
          recordCurrent(attempt, new Reply.Flaw("", message, ""));
      default -> {}
    }
    attempt.context().services().scopes().get().recordEnd(new RunningAttempt(attempt), last);
  }

  /** Acts like {@link #recordEnd} for a body that does not end. Does not block. */
  static void recordEndLater(TaskAttempt attempt, Reply last) {
    Thread.ofVirtual()
        .name("cusinart-record-end")
        .inheritInheritableThreadLocals(false)
        .start(() -> recordEnd(attempt, last));
  }

  private static void recordCurrent(TaskAttempt attempt, Reply.Flaw flaw) {
    var view = new RunningAttempt(attempt);
    TaskId task = view.currentTask();
    Payload input = attempt.task().elements() == null ? attempt.task().input() : Payload.EMPTY;
    attempt.body().failures().recordFlaw(task, input, flaw);
  }
}
