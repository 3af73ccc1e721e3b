package io.cusinart.healing.internal;

import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The health of a worker, and the consequences of stopping it. Immutable.
 *
 * @param issues the issues that {@code cusinart status} shows
 * @param sickNanos the time for which it has needed a restart; 0 if it needs none
 * @param objection the reason why it must not be restarted; empty if there is none, or it is not
 *     sick
 * @param losses the data that would leave the cluster with it
 * @param longBlockingTasks the most blocking tasks that may outlast a drain
 */
public record WorkerCondition(
    List<HealthIssue> issues,
    long sickNanos,
    String objection,
    List<String> losses,
    int longBlockingTasks) {

  /** The condition that adds nothing to a worker's report. */
  static final WorkerCondition UNKNOWN =
      new WorkerCondition(List.of(), Long.MAX_VALUE, "", List.of(), Integer.MAX_VALUE);

  private static final String AVOIDED_CHECK = "avoided";
  private static final String RESTART_CHECK = "restart";
  private static final String PENDING_CHECK = "restart-pending";
  private static final String TASKS_CHECK = "awaited-tasks";

  /** Copies the lists. */
  public WorkerCondition {
    issues = List.copyOf(issues);
    losses = List.copyOf(losses);
  }

  /** Returns the condition of a worker of which only the issues are known. */
  public static WorkerCondition ofIssues(List<HealthIssue> issues) {
    return new WorkerCondition(
        issues,
        UNKNOWN.sickNanos,
        "",
        List.of("the data that it holds is unknown"),
        UNKNOWN.longBlockingTasks);
  }

  /** Adds the running tasks of a redirected worker, as a warning. */
  public WorkerCondition withAwaitedTasks(int tasks) {
    String text = "it takes no new tasks, and waits for %s to end".formatted(tasks);
    List<HealthIssue> all =
        Stream.concat(issues.stream(), Stream.of(HealthIssue.warns(TASKS_CHECK, text))).toList();
    return tasks == 0
        ? this
        : new WorkerCondition(all, sickNanos, objection, losses, longBlockingTasks);
  }

  /** Returns the warning of a redirected worker whose tasks still run. */
  public Optional<String> findAwaitedTasks() {
    return findWarning(TASKS_CHECK);
  }

  /** Returns the text of an issue that only a restart fixes. */
  public Optional<String> findRestartCause() {
    return issues.stream().filter(HealthIssue::asksForRestart).map(HealthIssue::text).findFirst();
  }

  /** Returns the warning of a worker that is going to restart itself, or awaits one that does. */
  public Optional<String> findPlannedRestart() {
    return findWarning(RESTART_CHECK).or(() -> findWarning(PENDING_CHECK));
  }

  /** Tests if a restart has begun. One that is only pending may wait for any time. */
  boolean reportsBegunRestart() {
    return findWarning(RESTART_CHECK).isPresent();
  }

  /**
   * Returns why the worker is broken, which means not ready or avoided, as the predicate of a
   * sentence.
   */
  public Optional<String> findDefect() {
    return issues.stream()
        .filter(HealthIssue::blocking)
        .findFirst()
        .map(each -> "is not ready: " + each.text())
        .or(() -> findWarning(AVOIDED_CHECK).map("is avoided: "::concat));
  }

  private Optional<String> findWarning(String check) {
    return issues.stream()
        .filter(each -> !each.blocking() && each.check().equals(check))
        .map(HealthIssue::text)
        .findFirst();
  }
}
