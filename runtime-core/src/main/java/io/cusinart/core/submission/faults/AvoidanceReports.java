package io.cusinart.core.submission.faults;

import io.cusinart.core.services.HealthIssue;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The reports of the submitters that avoid this worker. A report expires unless it is repeated, so
 * none outlasts its submitter. Thread-safe; the caller supplies the time.
 */
final class AvoidanceReports {

  static final String HEALTH_CHECK = "avoided";
  static final Duration LIFETIME = Duration.ofSeconds(4);

  /** The number of submitters whose reasons are shown. Further ones are omitted. */
  static final int MAX_SUBMITTERS = 16;

  /** The number of computations that are shown for each submitter. */
  static final int MAX_COMPUTATIONS = 8;

  private record Report(List<AvoidanceReason> reasons, long nanos) {}

  private final Map<Long, Report> bySubmitter = new LinkedHashMap<>();

  /** Replaces the report of an incarnation. Drops what exceeds the limits. */
  synchronized void update(long submitter, List<AvoidanceReason> reasons, long nowNanos) {
    removeExpired(nowNanos);
    if (bySubmitter.size() < MAX_SUBMITTERS || bySubmitter.containsKey(submitter)) {
      bySubmitter.put(submitter, new Report(limit(reasons), nowNanos));
    }
  }

  static List<AvoidanceReason> limit(List<AvoidanceReason> reasons) {
    return reasons.stream().limit(MAX_COMPUTATIONS).toList();
  }

  private void removeExpired(long nowNanos) {
    bySubmitter.values().removeIf(each -> nowNanos - each.nanos() > LIFETIME.toNanos());
  }

  /** Returns the current reasons, beginning with the submitter that has reported first. */
  synchronized List<AvoidanceReason> list(long nowNanos) {
    removeExpired(nowNanos);
    return bySubmitter.values().stream().flatMap(each -> each.reasons().stream()).toList();
  }

  /** Returns a warning with the first reason. The worker stays ready for other computations. */
  Optional<HealthIssue> findIssue(long nowNanos) {
    List<AvoidanceReason> all = list(nowNanos);
    return all.stream()
        .findFirst()
        .map(first -> HealthIssue.warns(HEALTH_CHECK, describe(first, all.size() - 1)));
  }

  private static String describe(AvoidanceReason first, int others) {
    return "[%s] %s here%s, so %s prefers other workers%s; see %s"
        .formatted(
            first.computation(),
            first.reason(),
            first.exception().isEmpty() ? "" : " with " + first.exception(),
            first.submitter(),
            others == 0 ? "" : " (" + others + " more in `status --json`)",
            first.reason().equals(AvoidanceReason.HANGS)
                ? "`cusinart stack`"
                : "`cusinart replay`");
  }
}
