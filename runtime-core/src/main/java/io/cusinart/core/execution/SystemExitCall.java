package io.cusinart.core.execution;

import io.cusinart.api.TaskId;
import io.cusinart.api.internal.IsolatedComputation;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.support.exit.ExitSignal;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * A call of {@code System.exit} by a task body, which never returns from it. Immutable.
 *
 * @param task the task of the body
 * @param where {@code class.method} of the body, or a placeholder if the stack trace does not show
 *     it
 */
public record SystemExitCall(TaskId task, String where) {

  private static final Set<String> BODY_CALLERS =
      Set.of(AttemptBody.class.getName(), BatchAttempt.class.getName());

  private static final String MESSAGE =
      "the task called System.exit(…), which ends the node; return or throw an exception instead; "
          + IsolatedComputation.ADVICE;

  /** Returns the error message for the submitter. */
  static String message() {
    return MESSAGE;
  }

  /**
   * Tells the submitters of the running attempts if any thread has called {@code System.exit}. The
   * node then drains, but one of these attempts may be the cause, so each of them counts.
   */
  static void reportTo(Collection<TaskAttempt> attempts) {
    if (ExitSignal.isExitCalled()) {
      attempts.forEach(
          each -> each.tell(new Reply.Reported(each.task().key(), 0, FailureKind.EXIT_NOTE)));
    }
  }

  /** Searches the stack trace of a thread that runs a task for a call of {@code System.exit}. */
  static Optional<SystemExitCall> in(StackTraceElement[] stack, TaskId task) {
    for (StackTraceElement frame : stack) {
      if (exits(frame)) {
        return Optional.of(new SystemExitCall(task, bodyOf(stack)));
      }
    }
    return Optional.empty();
  }

  private static boolean exits(StackTraceElement frame) {
    String type = frame.getClassName();
    return type.equals("java.lang.Shutdown")
        || (frame.getMethodName().equals("exit")
            && (type.equals("java.lang.Runtime") || type.equals("java.lang.System")));
  }

  /** Returns the frame of the user's {@code execute}, which the runtime has called. */
  private static String bodyOf(StackTraceElement[] stack) {
    for (int i = 1; i < stack.length; i++) {
      if (BODY_CALLERS.contains(stack[i].getClassName())) {
        return stack[i - 1].getClassName() + "." + stack[i - 1].getMethodName();
      }
    }
    return "an unknown class";
  }
}
