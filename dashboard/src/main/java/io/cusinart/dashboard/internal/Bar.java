package io.cusinart.dashboard.internal;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.cusinart.api.TaskId;
import io.cusinart.core.operator.history.InputTime;
import io.cusinart.core.operator.history.TimelinePage;
import io.cusinart.core.operator.history.TraceReport;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One attempt on the timeline. Immutable.
 *
 * @param start milliseconds on the dashboard's clock
 * @param millis the duration
 * @param state running, completed, failed, cancelled, or lost if it was running when its worker
 *     last replied
 * @param repeats the earlier attempt that this one repeats; null for a first attempt, and for one
 *     whose predecessors never started
 * @param input the input that runs now or has taken longest; null if the worker has named none
 */
record Bar(
    String node,
    @JsonUnwrapped Work work,
    long start,
    double millis,
    String state,
    TimelinePage.@Nullable Failure failure,
    @Nullable Predecessor repeats,
    @Nullable InputTime input) {

  /** The task or batch that an attempt runs; see {@link TimelinePage.Span}. */
  record Work(String task, int attempt, int elements, @JsonUnwrapped TimelinePage.Code code) {}

  /**
   * The attempt before another one.
   *
   * @param node empty if the submitter's record is not available
   * @param end how it has ended, as in {@link TraceReport.Attempt}
   */
  record Predecessor(String node, String end) {
    static final Predecessor UNKNOWN = new Predecessor("", "");

    /** Returns the latest attempt before the one with this number that may have run. */
    static @Nullable Predecessor of(int attempt, TraceReport report) {
      return report.attempts().reversed().stream()
          .filter(each -> each.number() < attempt && !each.end().equals("refused"))
          .findFirst()
          .map(each -> new Predecessor(each.node(), each.end()))
          .orElse(null);
    }
  }

  /**
   * Converts a span that a worker has reported at this time.
   *
   * @param report the submitter's record of the task, if it is available
   */
  static Bar of(String node, TimelinePage.Span span, long now, @Nullable TraceReport report) {
    Predecessor repeats = null;
    int attempt = span.identity().attempt();
    if (span.identity().mayRepeat()) {
      repeats = report == null ? Predecessor.UNKNOWN : Predecessor.of(attempt, report);
    }
    return new Bar(
        node,
        new Work(span.task(), attempt, span.elements(), span.code()),
        now - span.ageMicros() / 1_000,
        span.ranMicros() / 1_000.0,
        span.state().name().toLowerCase(Locale.ROOT),
        span.failure(),
        repeats,
        null);
  }

  Bar withInput(@Nullable InputTime other) {
    return new Bar(node, work, start, millis, state, failure, repeats, other);
  }

  long end() {
    return start + (long) millis;
  }

  /** Tests if this attempt has run a task, alone or in a batch. */
  boolean includes(TaskId task) {
    TaskId first = TaskId.parse(work.task());
    long offset = task.sequence() - first.sequence();
    return (first.submitter() == task.submitter() && offset >= 0 && offset < work.elements())
        || (failure != null && failure.task().equals(task.toString()))
        || (input != null && input.task().equals(task.toString()));
  }

  /** Tests if the attempt is running, and its worker can therefore hand it out for a replay. */
  boolean runsReplayably() {
    return state.equals("running") && !work.code().ofActor();
  }

  boolean isExceptional() {
    return repeats != null || !state.equals("completed");
  }

  Bar asLost() {
    return new Bar(node, work, start, millis, "lost", failure, repeats, input);
  }
}
