package io.cusinart.core.operator.history;

import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.submission.TaskTrace;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The placements and attempts of a task, as its submitter has recorded them. Immutable.
 *
 * @param task the id of the task, or the first id of a batch
 * @param elements the number of consecutive ids that the report stands for
 * @param state the task's outcome, or its state if it has none
 * @param placement the explanation that {@code cusinart why} prints
 * @param input the place of {@code task} in its job; null if it has none, or if that is unknown
 */
public record TraceReport(
    String task,
    int elements,
    String submitter,
    String state,
    String placement,
    List<Attempt> attempts,
    @Nullable JobInput input) {

  static final int MAX_PLACEMENT_CHARS = 8_000;

  /**
   * One attempt.
   *
   * @param end a {@link Receipt.End} in lower case
   */
  public record Attempt(int number, String node, String end, long queuedMicros, long ranMicros) {
    static Attempt of(Receipt.Attempt attempt) {
      return new Attempt(
          attempt.number(),
          attempt.node().value(),
          attempt.end().name().toLowerCase(Locale.ROOT),
          attempt.queued().toNanos() / 1_000,
          attempt.ran().toNanos() / 1_000);
    }
  }

  /** Copies the list, and shortens a long explanation. */
  public TraceReport {
    attempts = List.copyOf(attempts);
    if (placement.length() > MAX_PLACEMENT_CHARS) {
      placement = placement.substring(0, MAX_PLACEMENT_CHARS - 1) + "…";
    }
  }

  /** Creates the report of a task that names no job. */
  public TraceReport(
      String task,
      int elements,
      String submitter,
      String state,
      String placement,
      List<Attempt> attempts) {
    this(task, elements, submitter, state, placement, attempts, null);
  }

  static TraceReport of(String task, int elements, String submitter, TaskTrace trace) {
    return new TraceReport(
        task,
        elements,
        submitter,
        trace.explanation().state(),
        trace.explanation().toString(),
        trace.attempts().stream().map(Attempt::of).toList(),
        trace.inputOf(TaskId.parse(task)).orElse(null));
  }

  /** Returns this report for one of the tasks that it stands for. */
  TraceReport forTask(String id) {
    long offset = TaskId.parse(id).sequence() - TaskId.parse(task).sequence();
    return new TraceReport(
        id, 1, submitter, state, placement, attempts, input == null ? null : input.plus(offset));
  }

  /** Returns an estimate of the report's size in memory and in a message. */
  int bytes() {
    int inputChars = input == null ? 0 : input.job().length() + input.pattern().length();
    return 256 + placement.length() + inputChars + 128 * attempts.size();
  }
}
