package io.cusinart.core.submission;

import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.Decision;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Optional;

/**
 * Admission control that rejects tasks that cannot complete before their deadline. Thread-safe.
 *
 * <p>A task is rejected only if even the fastest of the recent runs of its class and size took
 * longer than the time left. Tasks are never rejected because of declared costs, estimates from
 * other sizes, or queue lengths that are based on such estimates, because an attempt costs no more
 * than the time that the caller allowed. Since measurements become outdated, and only new runs can
 * show that, one task of a rejected class is admitted every ten seconds.
 */
final class DeadlineAdmission {

  /** The reason for a rejection, and the delay after which a new submission may succeed. */
  record Rejection(String detail, Duration retryAfter) {}

  private static final long PROBE_INTERVAL_NANOS = 10_000_000_000L;
  private static final int MOST_CLASSES = 1_024;
  private static final Duration LEAST_RETRY = Duration.ofMillis(10);
  private static final double NANOS_PER_MILLI = 1e6;

  private final CostModel costs;

  /**
   * For each rejected class, the time of its first rejection or of the last task admitted as a
   * probe. Guarded by itself.
   */
  private final LinkedHashMap<String, Long> rejectedClasses = new LinkedHashMap<>();

  DeadlineAdmission(CostModel costs) {
    this.costs = costs;
  }

  /**
   * Returns a rejection if recent runs of such tasks have taken longer than {@code leftNanos} on
   * every candidate node.
   */
  Optional<Rejection> check(
      EncodedTask task, Decision.Chosen decision, long leftNanos, long nowNanos) {
    if (leftNanos > costs.longestRunNanos()) {
      return Optional.empty();
    }
    int input = WorkFingerprint.of(task);
    long least = Long.MAX_VALUE;
    for (ScoredNode each : decision.evidence().scored()) {
      least = Math.min(least, leastNanosOn(each.node().incarnation(), task, input));
      if (least == 0 || least <= leftNanos) {
        return Optional.empty();
      }
    }
    if (isProbe(task.name(), nowNanos)) {
      return Optional.empty();
    }
    String detail =
        "recent runs of [%s] with similar input took at least %s, but only %s are left; allow more time or reduce the work (Options.withTimeout)"
            .formatted(task.name(), millis(least), millis(Math.max(0, leftNanos)));
    return Optional.of(new Rejection(detail, LEAST_RETRY));
  }

  private long leastNanosOn(long incarnation, EncodedTask task, int input) {
    return costs.leastNanosOn(incarnation, task.name(), task.inputBytes(), task.cost(), input);
  }

  private boolean isProbe(String name, long nowNanos) {
    synchronized (rejectedClasses) {
      Long since = rejectedClasses.get(name);
      if (since == null && rejectedClasses.size() >= MOST_CLASSES) {
        rejectedClasses.pollFirstEntry();
      }
      boolean probe = since != null && nowNanos - since >= PROBE_INTERVAL_NANOS;
      if (since == null || probe) {
        rejectedClasses.put(name, nowNanos);
      }
      return probe;
    }
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.1f ms", nanos / NANOS_PER_MILLI);
  }
}
