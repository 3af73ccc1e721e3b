package io.cusinart.core.internal.debug;

import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;

/**
 * A failure as a worker lists it. Immutable.
 *
 * @param epochMillis the time of the failure on the worker's clock
 * @param failure the exception's class and message
 * @param stack the exception's stack trace, or empty
 * @param unreplayable whether the worker has kept only this description
 */
public record FailedTask(
    String task,
    String node,
    int attempt,
    long epochMillis,
    String computation,
    String failure,
    String stack,
    Input input,
    boolean unreplayable) {

  /**
   * The input that has failed. Each text is empty if it is unknown.
   *
   * @param name a name such as {@code input 7} or {@code partition 7}
   * @param text the beginning of the value's text, which is users' data
   */
  public record Input(String jobId, String job, String name, String text) {}

  /** Accepts the reply of a worker of the previous release, which has no input. */
  public FailedTask(
      String task,
      String node,
      int attempt,
      long epochMillis,
      String computation,
      String failure,
      String stack,
      @Nullable Input input,
      boolean unreplayable) {
    this.task = task;
    this.node = node;
    this.attempt = attempt;
    this.epochMillis = epochMillis;
    this.computation = computation;
    this.failure = failure;
    this.stack = stack;
    this.input = requireNonNullElse(input, new Input("", "", "", ""));
    this.unreplayable = unreplayable;
  }

  /** Returns the part that a task file contains. */
  TaskSummary summary() {
    return new TaskSummary(task, node, attempt, epochMillis, computation, failure, stack);
  }

  /** Returns this failure with at most these characters of its message and of its stack trace. */
  public FailedTask shorten(int failureChars, int stackChars) {
    return with(cut(failure, failureChars), cut(stack, stackChars), input);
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
        failure.split(":", 2)[0], "", new Input(input.jobId(), input.job(), input.name(), ""));
  }

  private FailedTask with(String newFailure, String newStack, Input newInput) {
    return new FailedTask(
        task,
        node,
        attempt,
        epochMillis,
        computation,
        newFailure,
        newStack,
        newInput,
        unreplayable);
  }
}
