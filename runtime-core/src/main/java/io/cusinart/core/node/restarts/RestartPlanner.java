package io.cusinart.core.node.restarts;

import io.cusinart.core.node.restarts.SupervisedProcess.Automation;
import io.cusinart.core.services.HealthIssue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether and when a worker wants to restart. Pure; not thread-safe. */
final class RestartPlanner {

  /** The check that warns while tasks of an ended program compute. */
  private static final String RUNAWAY_CHECK = "runaway-tasks";

  /** The time in which a fault may end by itself. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  /** The time without tasks after which a worker counts as idle. */
  private static final Duration IDLE_AFTER = Duration.ofSeconds(10);

  /**
   * The state of the worker at one moment.
   *
   * @param objection the reason why only a forced restart is allowed
   * @param losses what a restart would lose or interrupt, apart from tasks
   * @param runningTasks those of the tasks that have started here and are not cancelled
   * @param buildInUse whether a running program has static fields here
   */
  record Observation(
      List<HealthIssue> issues,
      Automation automation,
      Optional<String> objection,
      List<String> losses,
      int tasks,
      int runningTasks,
      long endedTasks,
      boolean buildInUse) {}

  /** A decision. */
  sealed interface Plan {}

  /** The worker keeps running. */
  record Stay() implements Plan {}

  /** The worker needs a restart, but must not claim its turn yet. */
  record Defer(String why) implements Plan {}

  /**
   * The worker claims its turn. With it, it refuses new tasks, and then exits.
   *
   * @param series the value for the {@link RestartHistory}
   * @param awaitedTasks the number of tasks that must end before the exit
   * @param yielding whether the worker takes tasks until its last claim, and then stays for them
   */
  record TakeTurn(String reason, int series, int awaitedTasks, boolean yielding) implements Plan {}

  /** The worker exits without its turn, because an operator forces it to. */
  record Exit(String reason) implements Plan {}

  private record Request(String reason, boolean force, long deadlineNanos) {}

  private record Fault(boolean usedUp, long sinceNanos, long sinceMillis) {}

  private final RestartHistory history;
  private @Nullable Request request;
  private @Nullable Fault fault;
  private long endedTasks = -1;
  private long busyNanos;

  RestartPlanner(RestartHistory history) {
    this.history = history;
  }

  /** Records an operator's request, in place of an earlier one. */
  void request(String by, boolean force, long deadlineNanos) {
    request = new Request("requested by " + by, force, deadlineNanos);
  }

  boolean isRequested() {
    return request != null;
  }

  /** Tests if there is nothing to plan, so that the worker need not be observed any further. */
  boolean isAtRest(List<HealthIssue> issues) {
    return request == null
        && fault == null
        && findCause(issues).isEmpty()
        && findWarning(issues, RestartService.LIBRARIES_CHECK).isEmpty();
  }

  Plan plan(Observation seen, long nowNanos, long nowMillis) {
    if (seen.tasks() > 0 || seen.endedTasks() != endedTasks) {
      endedTasks = seen.endedTasks();
      busyNanos = nowNanos;
    }
    Plan automatic = planAutomatic(seen, nowNanos, nowMillis);
    if (request == null) {
      return automatic;
    }
    if (nowNanos - request.deadlineNanos() >= 0) {
      if (request.force()) {
        return new Exit(request.reason());
      }
      request = null;
      return automatic;
    }
    if (seen.objection().isPresent() && !request.force()) {
      return new Defer(seen.objection().get());
    }
    // A request must not delay a restart that would take place without it.
    int awaited = automatic instanceof TakeTurn turn ? turn.awaitedTasks() : seen.tasks();
    return new TakeTurn(request.reason(), 0, awaited, false);
  }

  private static Optional<HealthIssue> findCause(List<HealthIssue> issues) {
    return issues.stream()
        .filter(HealthIssue::asksForRestart)
        .findFirst()
        .or(() -> findWarning(issues, RUNAWAY_CHECK));
  }

  private static Optional<HealthIssue> findWarning(List<HealthIssue> issues, String check) {
    return issues.stream()
        .filter(each -> !each.blocking() && each.check().equals(check))
        .findFirst();
  }

  private Plan planAutomatic(Observation seen, long nowNanos, long nowMillis) {
    Optional<HealthIssue> cause = findCause(seen.issues());
    if (cause.isEmpty() || seen.automation() == Automation.NEVER) {
      fault = null;
      return planForLibraries(seen, nowNanos);
    }
    boolean usedUp = cause.get().asksForRestart();
    if (fault == null || fault.usedUp() != usedUp) {
      fault = new Fault(usedUp, nowNanos, fault == null ? nowMillis : fault.sinceMillis());
    }
    int futile = history.countFutile(fault.sinceMillis());
    Duration lasted = Duration.ofNanos(nowNanos - fault.sinceNanos());
    // Queued tasks are not awaited, because they may need what only the restart frees.
    return seen.objection()
        .or(() -> usedUp ? Optional.empty() : findDisruption(seen, nowNanos))
        .or(() -> findDelay(lasted, futile, seen.automation()))
        .<Plan>map(Defer::new)
        .orElseGet(() -> new TakeTurn(cause.get().text(), futile + 1, seen.runningTasks(), false));
  }

  /**
   * Correct programs leave native libraries, so this restart must disturb none. It always frees the
   * libraries, so it has no delay, during which they would grow.
   */
  private Plan planForLibraries(Observation seen, long nowNanos) {
    Optional<HealthIssue> cause = findWarning(seen.issues(), RestartService.LIBRARIES_CHECK);
    if (cause.isEmpty() || seen.automation() == Automation.NEVER) {
      return new Stay();
    }
    return seen.objection()
        .or(() -> findDisruption(seen, nowNanos))
        .or(() ->
            Optional.of("a running program would lose its static fields here")
                .filter(_ -> seen.buildInUse()))
        .<Plan>map(Defer::new)
        .orElseGet(() -> new TakeTurn(cause.get().text(), 0, 0, true));
  }

  private Optional<String> findDisruption(Observation seen, long nowNanos) {
    if (!seen.losses().isEmpty()) {
      return Optional.of(seen.losses().getFirst());
    }
    return Optional.of("it is not idle").filter(_ -> nowNanos - busyNanos < IDLE_AFTER.toNanos());
  }

  private static Optional<String> findDelay(Duration lasted, int futile, Automation automation) {
    Duration backoff = RestartHistory.delayAfter(futile);
    if (lasted.compareTo(backoff) < 0) {
      return Optional.of(
          "%s restarts have not cured it, so it waits for %s minutes; remove the cause"
              .formatted(futile, backoff.toMinutes()));
    }
    return Optional.of("the fault has not lasted for a minute yet")
        .filter(_ -> automation != Automation.AT_ONCE && lasted.compareTo(GRACE) < 0);
  }
}
