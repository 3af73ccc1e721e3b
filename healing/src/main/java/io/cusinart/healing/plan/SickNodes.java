package io.cusinart.healing.plan;

import io.cusinart.healing.internal.ClusterHealth;
import io.cusinart.healing.internal.WorkerCondition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The rules for nodes that reply, but that only a restart fixes. They use only what the workers
 * report, so they also hold across the restart of a leader. Immutable.
 */
record SickNodes(ClusterSnapshot seen, ClusterHealth health) {

  /** The time in which a worker announces that it is going to restart itself. */
  private static final Duration ANNOUNCEMENT = Duration.ofSeconds(10);

  /** The time in which the issue of a health check may end by itself. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  /** The time between restarts for an issue that returns with each new process. */
  private static final Duration FUTILE_DELAY = Duration.ofHours(1);

  /** Tests if a node needs a restart, and does not restart itself. */
  boolean contains(String node) {
    WorkerCondition condition = health.of(node);
    return condition.findPlannedRestart().isEmpty()
        && seen.reportOf(node)
            .filter(report -> report.needsRestart() || condition.findRestartCause().isPresent())
            .filter(
                report -> report.redirected() || condition.sickNanos() >= ANNOUNCEMENT.toNanos())
            .isPresent();
  }

  /** Returns the reason why a sick node must be neither redirected nor restarted now. */
  Optional<String> findDelay(String node) {
    WorkerReport report = seen.reportOf(node).orElseThrow();
    WorkerCondition condition = health.of(node);
    if (health.hasPlannedRestart()) {
      return Optional.of("waiting for a worker that restarts itself");
    }
    // The services of a single worker object because their data cannot move, which it need not.
    if (!condition.objection().isEmpty() && seen.members().size() > 1) {
      return Optional.of("it is not restarted because " + condition.objection());
    }
    return findBackoff(report, condition)
        .or(condition::findAwaitedTasks)
        .or(() -> waitFor(seen.unsettled()))
        .or(() -> report.redirected() ? Optional.empty() : waitFor(othersInRecovery(node)));
  }

  /** Stuck tasks need no back-off, because a restart always ends them. */
  private static Optional<String> findBackoff(WorkerReport report, WorkerCondition condition) {
    if (report.needsRestart()) {
      return Optional.empty();
    }
    boolean fromStart =
        report.usage().ageNanos() - condition.sickNanos() < WorkerReport.START_NANOS;
    if (fromStart && condition.sickNanos() < FUTILE_DELAY.toNanos()) {
      return Optional.of(
          "that began within a minute of its start, so it is restarted only after an hour");
    }
    return Optional.of("it is restarted if that lasts for a minute")
        .filter(_ -> condition.sickNanos() < GRACE.toNanos());
  }

  /** Returns the other nodes that are about to be restarted, or still catch up after a start. */
  private List<String> othersInRecovery(String node) {
    return seen.reports().keySet().stream()
        .filter(name -> !name.equals(node) && isInRecovery(name))
        .sorted()
        .toList();
  }

  private boolean isInRecovery(String node) {
    WorkerReport report = seen.reportOf(node).orElseThrow();
    return report.redirected() || (report.isStarting() && health.isBroken(node) && !contains(node));
  }

  private static Optional<String> waitFor(List<String> nodes) {
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of("waiting for " + String.join(", ", nodes));
  }
}
