package io.cusinart.core.submission;

import java.util.Collection;
import java.util.function.Consumer;

/**
 * The periodic work of a submitter. Used by the submitter actor only.
 *
 * <p>Most of it visits every pending task. If there are very many, some sweeps leave that out, so
 * that it takes a bounded share of the actor's time. Their timers are then up to a second late.
 */
final class SweepRound {

  /** The number of pending tasks up to which every sweep visits them. */
  static final int ALWAYS_VISITED = 12_000;

  private static final long INTERVAL_NANOS_PER_TASK = 4_000;
  private static final long MAX_INTERVAL_NANOS = 1_000_000_000;

  private final SubmitterParts parts;
  private final Consumer<PendingTask> submit;
  private final Runnable dispatch;
  private long visitedNanos;

  /**
   * Creates the sweeps of an engine.
   *
   * @param submit submits a task that was split off a batch
   * @param dispatch sends held tasks
   */
  SweepRound(SubmitterParts parts, Consumer<PendingTask> submit, Runnable dispatch) {
    this.parts = parts;
    this.submit = submit;
    this.dispatch = dispatch;
    this.visitedNanos = parts.placer.environment.nanoTime();
  }

  /** Runs one sweep. */
  void run(long nowNanos) {
    parts.pauses.tick(parts.placer.environment.currentTimeMillis());
    Collection<PendingTask> entries = parts.entries.values();
    boolean visits = isVisitDue(entries.size(), nowNanos - visitedNanos);
    parts.slots.update();
    if (visits) {
      visitedNanos = nowNanos;
      parts.failures.sweep(entries, nowNanos);
      parts.results.retries.sweep(entries, nowNanos).forEach(submit);
      parts.placer.crashes.sweep(nowNanos);
      parts.sweeper.sweep(nowNanos);
    }
    dispatch.run();
    if (visits) {
      parts.rebalancer.sweep(entries, nowNanos);
    }
    parts.idleSlots.sweep();
    parts.heapWarnings.expire(nowNanos);
    parts.inFlight.updateRates(nowNanos);
    parts.completions.addThreadsIfStalled(nowNanos);
  }

  /** Returns whether this many tasks are visited, this long after their last visit. */
  static boolean isVisitDue(int tasks, long elapsedNanos) {
    return tasks <= ALWAYS_VISITED
        || elapsedNanos >= Math.min(tasks * INTERVAL_NANOS_PER_TASK, MAX_INTERVAL_NANOS);
  }
}
