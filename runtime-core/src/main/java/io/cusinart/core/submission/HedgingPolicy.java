package io.cusinart.core.submission;

import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.submission.placement.Lateness;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.Decision;
import io.cusinart.core.submission.task.RetryBudget;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides when a task is late enough for a hedge, a second copy on another node. Thread-safe.
 *
 * <p>An attempt is late after three times its predicted total (queue, transfer, run, and the wait
 * for nested tasks), and after 20 ms at the earliest. If run times are exponentially distributed,
 * one in twenty exceeds three times the mean, which matches the budget of one hedge per twenty
 * tasks. Only tasks with a declared or measured run time are hedged.
 *
 * <p>A task gets one hedge, and one more for each copy that has failed, was lost or did not start.
 * A hedge away from an avoided worker, or after 30 s and ten times the prediction, may also use the
 * budget for moves.
 *
 * @see <a href="https://doi.org/10.1145/2408776.2408794">Dean and Barroso, "The Tail at Scale":
 *     hedged requests</a>
 */
final class HedgingPolicy {

  private static final long MIN_LATE_NANOS = 20_000_000;
  private static final int LATE_FACTOR = 3;

  /** The delay of a task that is never late. */
  static final long NEVER = Long.MAX_VALUE;

  private final CostModel costs;
  private final WaitTimes waits;
  private volatile RetryBudget budget;
  private volatile boolean enabled;
  private final AtomicLong started = new AtomicLong();

  HedgingPolicy(CostModel costs, WaitTimes waits, double fraction, long nowNanos) {
    this.costs = costs;
    this.waits = waits;
    this.enabled = fraction > 0;
    this.budget = RetryBudget.forHedges(nowNanos, fraction);
  }

  /** Replaces the budget by a full one. */
  void setBudget(double fraction, long nowNanos) {
    enabled = fraction > 0;
    budget = RetryBudget.forHedges(nowNanos, fraction);
  }

  /** Returns false if a budget of zero forbids all hedges. */
  boolean isEnabled() {
    return enabled;
  }

  /** Increases the budget for one submitted task. */
  void deposit() {
    budget.deposit();
  }

  /** Takes one hedge from the budget; returns false if the budget is used up. */
  boolean withdraw(long nowNanos) {
    return budget.withdraw(nowNanos);
  }

  /**
   * Counts hedges that were started.
   *
   * @param more 1, or 0 if no node was found for the hedge
   */
  void countStarted(int more) {
    started.addAndGet(more);
  }

  /** Returns the number of hedges started. */
  long started() {
    return started.get();
  }

  /** Returns the time after which an attempt is late, or {@link #NEVER}. */
  long lateAfterNanos(EncodedTask task, Decision.Chosen decision) {
    if (!task.options().hedged() || !task.isPredictable(costs)) {
      return NEVER;
    }
    long total = decision.predictedRunNanos();
    for (ScoredNode each : decision.evidence().scored()) {
      if (each.node().equals(decision.node())) {
        // The wait of a blocking task serves only to compare nodes; the task starts at once.
        total = each.totalNanos() - (task.cost().blocking() ? each.queueWaitNanos() : 0);
      }
    }
    return lateAfterNanos(total + waits.meanNanos(task.name()));
  }

  /**
   * Sets the time at which an attempt is late, if it was sent before its run time was measured.
   * Such an attempt is among the first on its node and may load classes, so it gets at least a
   * second.
   */
  void predictIfUnknown(PendingTask entry, Charge sent, long ageNanos) {
    EncodedTask task = entry.task;
    if (!task.options().hedged() || entry.timers.hasLateTime()) {
      return;
    }
    if (task.isPredictable(costs)) {
      long nanos = Math.max(Lateness.MIN_OVERDUE_NANOS, lateAfterNanos(expectedNanos(task, sent)));
      entry.timers.setLateTime(nanos, sent.sentNanos());
    } else if (isLateByFirstRuns(task, sent, ageNanos)) {
      entry.timers.setLateTime(ageNanos, sent.sentNanos());
    }
  }

  /** A small job may have only first runs, of which the cost model discounts up to a second. */
  private boolean isLateByFirstRuns(EncodedTask task, Charge sent, long ageNanos) {
    return costs.hasRun(task.name(), task.inputBytes(), task.cost())
        && ageNanos / LATE_FACTOR - Lateness.MIN_OVERDUE_NANOS >= expectedNanos(task, sent);
  }

  /** Returns the current prediction of the time from sending an attempt to its result. */
  long expectedNanos(EncodedTask task, Charge sent) {
    double factor = task.cost().blocking() ? 1 : costs.nodeFactor(sent.incarnation());
    long otherNanos = waits.meanNanos(task.name()) + sent.reservation().transferNanos();
    return (long) (factor * (double) task.predictNanos(costs) + (double) otherNanos);
  }

  private static long lateAfterNanos(long total) {
    return Math.max(MIN_LATE_NANOS, total > NEVER / LATE_FACTOR ? NEVER : LATE_FACTOR * total);
  }
}
