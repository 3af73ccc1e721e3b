package io.cusinart.core.execution;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.DelegatingComputation;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.Payload;
import org.jspecify.annotations.Nullable;

/**
 * Runs the user's code of one attempt: decodes the computation and its input, calls the body, and
 * encodes the result. Used by one thread, except for {@link #computationName}.
 */
final class AttemptBody {

  private final TaskAttempt attempt;
  private final AttemptContext context;
  private final Request.RunTask task;

  private volatile String computationName = "computation that was not decoded yet";

  AttemptBody(TaskAttempt attempt, AttemptContext context) {
    this.attempt = attempt;
    this.context = context;
    this.task = attempt.task();
  }

  /** Returns the class name of the computation. */
  String computationName() {
    return computationName;
  }

  /**
   * Runs the body and returns the last reply of the attempt. Everything that the user's code throws
   * becomes a reply, errors included, so that no attempt ends without one.
   */
  Reply run() {
    try {
      return decodeAndExecute();
    } catch (Throwable thrown) {
      return attempt.isGivenUpBy(thrown) ? new Reply.GivenUp(task.key(), true) : threw(thrown);
    }
  }

  private Reply decodeAndExecute() throws Exception {
    Object computation;
    Object input;
    try {
      computation = context.computations().decode(task.computation());
      Object named =
          computation instanceof DelegatingComputation adapter ? adapter.body() : computation;
      computationName = named == null ? "null" : named.getClass().getName();
      if (computation instanceof DistributedComputation<?, ?> body && task.elements() != null) {
        return BatchAttempt.run(attempt, body, task.elements());
      }
      input = context.codec().decode(task.input());
    } catch (IncompatibleClassException foreign) {
      return new Reply.Foreign(
          task.key(), foreign.identity(), ThrowableFormatter.shorten(foreign.getMessage()));
    } catch (RuntimeFailure.Invalid unreadable) {
      return new Reply.Unusable(task.key(), ThrowableFormatter.shorten(unreadable.getMessage()));
    }
    return computation instanceof DistributedComputation<?, ?> body
        ? completed(execute(body, input))
        : new Reply.Unusable(task.key(), notAComputation());
  }

  private String notAComputation() {
    return "the task is a [%s], which is not a DistributedComputation".formatted(computationName);
  }

  private Reply completed(@Nullable Object result) {
    Payload encoded;
    try {
      encoded = context.codec().pack(result);
    } catch (RuntimeFailure.Invalid unsendable) {
      return new Reply.Unusable(
          task.key(),
          "the result cannot travel: " + ThrowableFormatter.shorten(unsendable.getMessage()));
    }
    return new Reply.Completed(task.key(), encoded, attempt.timing(), null);
  }

  // The cast is safe, because the submitter's compiler has checked that the computation accepts the
  // input.
  @SuppressWarnings({"unchecked", "NullAway"})
  private <I> @Nullable Object execute(DistributedComputation<I, ?> body, @Nullable Object input)
      throws Exception {
    return body.execute((I) input, attempt);
  }

  private Reply.Threw threw(Throwable thrown) {
    Reply.Flaw flaw = ThrowableFormatter.of(thrown);
    return new Reply.Threw(task.key(), flaw.type(), flaw.message(), flaw.stack(), attempt.timing());
  }
}
