package io.cusinart.core.execution;

import java.util.Set;
import java.util.concurrent.locks.Condition;

/**
 * Keeps a thread of the cpu pool for a moment for the next task of the same program (anticipatory
 * scheduling; Iyer and Druschel, SOSP 2001). Guarded by the pool's lock.
 *
 * <p>The queue of a program with tiny tasks is often empty for a round trip, although its submitter
 * holds many more. Each time, the program would lose a thread for the whole of another's long task.
 */
final class Anticipation {
  private static final long MIN_WAIT_NANOS = 1_000_000;

  /** Shorter than the interval of sweeps, so that the pool does not grow for the wait. */
  private static final long MAX_WAIT_NANOS = 80_000_000;

  /** A wait lasts at most the run time of the task that it delays, divided by this number. */
  private static final int DELAY_RATIO = 10;

  private final NestedQueue<TaskAttempt> queue;
  private final Condition offered;
  private Set<Long> backlogged = Set.of();

  Anticipation(NestedQueue<TaskAttempt> queue, Condition offered) {
    this.queue = queue;
    this.offered = offered;
  }

  /** Sets the submitters that compete with others and hold further tasks. */
  void setBacklogged(Set<Long> submitters) {
    backlogged = submitters;
  }

  Set<Long> backlogged() {
    return backlogged;
  }

  void onOffered() {
    if (!backlogged.isEmpty()) {
      offered.signalAll();
    }
  }

  /** Waits for a successor of an attempt that has ended but still has its slot, if one is due. */
  void awaitSuccessor(TaskAttempt ended) {
    if (backlogged.isEmpty() || !backlogged.contains(ended.id().submitter())) {
      return;
    }
    try {
      long remainingNanos = waitNanos(queue, ended);
      while (remainingNanos >= MIN_WAIT_NANOS) {
        remainingNanos = Math.min(offered.awaitNanos(remainingNanos), waitNanos(queue, ended));
      }
    } catch (InterruptedException _) {
      // The interrupt comes from code of the body that has ended, and must not reach the next one.
    }
  }

  /** Returns 0 unless the thread would go to a longer task of a program that has its share. */
  static <E extends NestedQueue.Entry> long waitNanos(NestedQueue<E> queue, E ended) {
    TaskQueue<E> level = queue.levelOf(ended);
    E next = queue.peek();
    if (next == null || level.aheadNanos(ended) > 0) {
      return 0;
    }
    ThreadShares shares = queue.threadShares();
    // The submitter orders the priorities of one program only among tasks of the same depth.
    boolean competes =
        next.program() != ended.program()
            || (next.depth() != ended.depth() && next.priority() != ended.priority());
    boolean due =
        competes
            && level.weightOf(next.priority()) * shares.threadsOf(ended.program())
                <= level.weightOf(ended.priority()) * shares.threadsOf(next.program());
    return due
        ? Math.clamp(
            (next.predictedNanos() - ended.predictedNanos()) / DELAY_RATIO, 0, MAX_WAIT_NANOS)
        : 0;
  }
}
