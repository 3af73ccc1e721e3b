package io.cusinart.dashboard.internal;

import io.cusinart.core.internal.history.TimelinePage;
import io.cusinart.core.internal.history.TraceReport;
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
 */
record Bar(
    String node,
    String task,
    int attempt,
    int elements,
    String computation,
    long start,
    double millis,
    String state,
    String failedTask,
    String failure,
    @Nullable Predecessor repeats) {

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
    if (span.attempt() > 1) {
      repeats = report == null ? Predecessor.UNKNOWN : Predecessor.of(span.attempt(), report);
    }
    return new Bar(
        node,
        span.task(),
        span.attempt(),
        span.elements(),
        span.computation(),
        now - span.ageMicros() / 1_000,
        span.ranMicros() / 1_000.0,
        span.state().name().toLowerCase(Locale.ROOT),
        span.failedTask(),
        span.failure(),
        repeats);
  }

  long end() {
    return start + (long) millis;
  }

  boolean isExceptional() {
    return repeats != null || !state.equals("completed");
  }

  Bar asLost() {
    return new Bar(
        node,
        task,
        attempt,
        elements,
        computation,
        start,
        millis,
        "lost",
        failedTask,
        failure,
        repeats);
  }
}
