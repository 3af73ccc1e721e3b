package io.cusinart.core.operator.debug;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * A failure as a worker lists it. Immutable.
 *
 * @param unreplayable whether the worker has kept only this description
 */
public record FailedTask(@JsonUnwrapped TaskSummary summary, Input input, boolean unreplayable) {

  /**
   * The input that has failed. Each text is empty if it is unknown.
   *
   * @param name a name such as {@code input 7} or {@code partition 7}
   * @param text the beginning of the value's text, which is users' data
   */
  public record Input(String jobId, String job, String name, String text) {}

  /** Returns this failure with at most these characters of its message and of its stack trace. */
  public FailedTask shorten(int failureChars, int stackChars) {
    return with(cut(summary.failure(), failureChars), cut(summary.stack(), stackChars), input);
  }

  private static String cut(String text, int chars) {
    if (text.length() <= chars) {
      return text;
    }
    return chars == 0 ? "" : text.substring(0, text.offsetByCodePoints(chars + 1, -1)) + "…";
  }

  /** Returns this failure without the message, the stack trace and the text of the input. */
  public FailedTask withoutUserData() {
    return with(
        summary.failure().split(":", 2)[0],
        "",
        new Input(input.jobId(), input.job(), input.name(), ""));
  }

  private FailedTask with(String failure, String stack, Input newInput) {
    var shown =
        new TaskSummary(
            summary.task(),
            summary.node(),
            summary.attempt(),
            summary.epochMillis(),
            summary.computation(),
            failure,
            stack);
    return new FailedTask(shown, newInput, unreplayable);
  }
}
