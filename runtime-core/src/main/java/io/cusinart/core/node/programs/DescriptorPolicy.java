package io.cusinart.core.node.programs;

/**
 * Decides what a worker does about a shortage of file descriptors. Pure; not thread-safe.
 *
 * <p>Running tasks may take whatever the worker releases of its reserve. While some run, it
 * therefore releases small portions at growing intervals, and the rest when they have ended.
 */
final class DescriptorPolicy {
  private static final int WARNING_PERCENT = 70;
  private static final int USED_UP_PERCENT = 90;

  /** Lower than the above, so that a few closed connections do not cancel a restart. */
  private static final int RECOVERED_PERCENT = 80;

  /** The part of the limit that tasks must have left for a shortage to count as a leak. */
  private static final int LEAK_PERCENT = 20;

  private static final int MIN_FREE = 4;
  private static final int RESERVE_PARTS = 16;
  private static final int MAX_RESERVE = 256;
  private static final int PORTIONS = 4;
  private static final long FIRST_PAUSE_NANOS = 500_000_000L;
  private static final long MAX_PAUSE_NANOS = 30_000_000_000L;

  /**
   * The descriptors of the process.
   *
   * @param open those that are open, without the reserve
   * @param leaked those of them that tasks have probably opened
   */
  record Counts(long limit, long open, int reserved, long leaked) {
    boolean isAbove(int percent) {
      return 100.0 * open > (double) percent * limit;
    }

    boolean isLeak() {
      return isAbove(WARNING_PERCENT) && 100.0 * leaked >= (double) LEAK_PERCENT * limit;
    }

    boolean isExhausted() {
      return limit - open - reserved < MIN_FREE;
    }
  }

  /**
   * The state of the tasks.
   *
   * @param running whether any task runs
   * @param mayBeInUse whether the leaked descriptors may really be in use
   * @param failed whether a task has just failed for lack of descriptors
   */
  record Tasks(boolean running, boolean mayBeInUse, boolean failed) {}

  /**
   * The result of a decision.
   *
   * @param reserve the number of descriptors to hold from now on
   */
  record Decision(boolean usedUp, boolean rejectsTasks, int reserve) {}

  private boolean ownsProcess;
  private boolean usedUp;
  private boolean rejects;

  /** True if no descriptor was free at some time in this shortage. */
  private boolean ranOut;

  private long releasedNanos;
  private long pauseNanos;

  /** Without this call, descriptors may be an application's, and only failed tasks count. */
  void ownProcess() {
    ownsProcess = true;
  }

  boolean ownsProcess() {
    return ownsProcess;
  }

  Decision decide(Counts counts, Tasks tasks, long nowNanos) {
    boolean critical = counts.isLeak() && counts.isAbove(USED_UP_PERCENT);
    ranOut = (ranOut && usedUp) || (critical && (tasks.failed() || counts.isExhausted()));
    rejects = ownsProcess && critical && ranOut;
    usedUp =
        usedUp
            ? counts.isLeak() && counts.isAbove(RECOVERED_PERCENT)
            : critical && (rejects || tasks.failed() || (ownsProcess && !tasks.mayBeInUse()));
    return new Decision(usedUp, rejects, ownsProcess ? reserveFor(counts, tasks, nowNanos) : 0);
  }

  private int reserveFor(Counts counts, Tasks tasks, long nowNanos) {
    int full = Math.clamp(counts.limit() / RESERVE_PARTS, 0, MAX_RESERVE);
    if (!counts.isAbove(USED_UP_PERCENT)) {
      pauseNanos = 0;
      return full;
    }
    if (rejects ? !tasks.running() : counts.isExhausted()) {
      return 0;
    }
    if (!counts.isExhausted() || (pauseNanos > 0 && nowNanos - releasedNanos < pauseNanos)) {
      return counts.reserved();
    }
    releasedNanos = nowNanos;
    pauseNanos = Math.clamp(2 * pauseNanos, FIRST_PAUSE_NANOS, MAX_PAUSE_NANOS);
    return Math.max(0, counts.reserved() - Math.max(MIN_FREE, counts.reserved() / PORTIONS));
  }
}
