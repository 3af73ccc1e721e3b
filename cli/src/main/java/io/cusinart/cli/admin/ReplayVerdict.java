package io.cusinart.cli.admin;

import io.cusinart.core.execution.TaskScopes;
import io.cusinart.core.operator.debug.TaskSummary;
import io.cusinart.core.serialization.exceptions.ProgramLines;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Compares a replay with the run of its task on the worker, and words the result. Pure.
 *
 * @param differences what the task has used here that is not as on its worker
 */
record ReplayVerdict(TaskSummary original, List<String> differences) {

  private static final String OTHER_CAUSES =
      "the task may depend on its worker's files, heap or static fields, on other tasks, or on time";

  /** Tests if a task had not ended when it was recorded, so that its replay may hang too. */
  static boolean wasRunning(TaskSummary task) {
    return task.failure().isEmpty()
        || task.failure()
            .startsWith(TimeoutException.class.getName() + ": " + TaskScopes.TIMED_OUT);
  }

  /** Tests if an exception is of the class with which the task has failed. */
  boolean hasTypeOf(Throwable thrown) {
    return original.failure().split(":", 2)[0].equals(thrown.getClass().getName());
  }

  /** Returns the verdict on a replay that has returned; empty if the task had not failed. */
  Optional<String> ofResult() {
    return Optional.of(notReproduced("the task has returned"))
        .filter(_ -> !original.failure().isEmpty());
  }

  /** Returns the verdict on a replay that has thrown; empty if the task had not failed. */
  Optional<String> ofException(Throwable thrown) {
    if (original.failure().isEmpty()) {
      return Optional.empty();
    }
    // A full heap hits any line.
    boolean same =
        hasTypeOf(thrown)
            && (thrown instanceof VirtualMachineError || isInSameMethod(thrown.getStackTrace()));
    return Optional.of(
        same
            ? "the failure is reproduced"
            : notReproduced("the task has thrown another exception"));
  }

  /** Returns the report on a replay that still runs. */
  String ofRunning(long seconds, StackTraceElement[] frames) {
    return "after %s s, the task still runs%s%s; Ctrl-C ends it"
        .formatted(
            seconds,
            lineOf(frames).map(line -> " at " + line).orElse(""),
            lineOf(frames).isPresent() && isInSameMethod(frames) ? ", as on its worker" : "");
  }

  /** Ignores the numbers of lines, which an edit shifts. */
  private boolean isInSameMethod(StackTraceElement[] frames) {
    return lineOf(frames)
        .map(ReplayVerdict::methodOf)
        .equals(ProgramLines.findInTrace(original.stack()).map(ReplayVerdict::methodOf));
  }

  private static Optional<String> lineOf(StackTraceElement[] frames) {
    return ProgramLines.find(
        Arrays.stream(frames)
            .takeWhile(frame -> !frame.getClassName().equals("io.cusinart.core.Replay"))
            .map(StackTraceElement::toString)
            .toList());
  }

  private static String methodOf(String line) {
    return line.split("\\(", 2)[0];
  }

  private String notReproduced(String outcome) {
    return (differences.isEmpty() ? List.of(OTHER_CAUSES) : differences)
        .stream()
            .collect(
                Collectors.joining(
                    "\n  ", "the failure is not reproduced: " + outcome + "\n  ", ""));
  }
}
