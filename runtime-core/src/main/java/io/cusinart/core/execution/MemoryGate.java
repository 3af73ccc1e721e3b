package io.cusinart.core.execution;

import io.cusinart.core.execution.MemoryLedger.Activity;
import io.cusinart.core.execution.MemoryLedger.Claim;
import io.cusinart.core.execution.MemoryLedger.Verdict;
import io.cusinart.core.support.heap.HeapGauge;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Reserves the declared memory of tasks for both worker pools, as {@link MemoryLedger} decides.
 * Thread-safe. A task that declares nothing passes without a lock or a measurement.
 *
 * <p>Waiting tasks are reviewed on a thread that exists only while it is needed, because a review
 * may collect garbage and takes the locks of both pools. The lock of a pool is always taken before
 * that of the ledger.
 */
final class MemoryGate implements AutoCloseable {

  private static final long IDLE_TIMEOUT_SECONDS = 10;

  /** The worker pools, as the gate sees them. */
  interface Pools {

    /** Returns a live view of the attempts that wait or run. */
    Collection<TaskAttempt> attempts();

    /** Returns the number of tasks that have ended. A task counts before its attempt is removed. */
    long endedTasks();

    /** Lets an attempt start if it waits for memory. */
    void resume(TaskAttempt attempt);

    /** Rejects a waiting attempt, because the heap has only this much room. */
    void reject(TaskAttempt attempt, long freeBytes, long maxBytes);
  }

  private final long maxBytes = Runtime.getRuntime().maxMemory();
  private final HeapGauge heap = new HeapGauge();
  private final MemoryLedger<TaskAttempt> ledger = new MemoryLedger<>(maxBytes);
  private final Pools pools;
  private final ThreadPoolExecutor reviewer;

  /** The stuck attempts whose reservations alone have made a task wait. Guarded by the ledger. */
  private List<TaskAttempt> blockers = List.of();

  MemoryGate(String threadName, Pools pools) {
    this.pools = pools;
    // One pending review serves all requests, so further ones are discarded.
    this.reviewer =
        new ThreadPoolExecutor(
            0,
            1,
            IDLE_TIMEOUT_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Thread.ofPlatform()
                .daemon()
                .name(threadName)
                .inheritInheritableThreadLocals(false)
                .factory(),
            new ThreadPoolExecutor.DiscardPolicy());
  }

  /**
   * Returns whether the attempt may start now. If not, it is resumed or rejected after a {@link
   * #reviewSoon}.
   */
  boolean tryReserve(TaskAttempt attempt) {
    long bytes = attempt.task().memoryBytes();
    if (bytes == 0) {
      return true;
    }
    try {
      HeapGauge.Reading now = heap.read();
      synchronized (ledger) {
        return ledger.reserve(attempt, new Claim(bytes, attempt.depth()), now);
      }
    } catch (OutOfMemoryError _) {
      // The attempt has left the queue and holds a slot, so it must run and get a reply.
      return true;
    }
  }

  /** Frees the memory of an attempt whose body has ended or will never start. Idempotent. */
  void release(TaskAttempt attempt) {
    if (attempt.task().memoryBytes() > 0) {
      synchronized (ledger) {
        ledger.release(attempt);
        if (blockers.contains(attempt)) {
          blockers = List.of();
        }
      }
      reviewSoon();
    }
  }

  /** Has the attempts that wait for memory reviewed, if there are any. Does not block. */
  void reviewSoon() {
    synchronized (ledger) {
      if (!ledger.hasWaiting()) {
        return;
      }
    }
    try {
      reviewer.execute(this::review);
    } catch (OutOfMemoryError _) {
      // No thread could be started. The next sweep tries again.
    }
  }

  private void review() {
    Activity<TaskAttempt> activity = readActivity();
    HeapGauge.Reading now = heap.read();
    Verdict<TaskAttempt> verdict;
    synchronized (ledger) {
      verdict = ledger.review(now, activity, System.nanoTime());
      recordBlockers(verdict);
    }
    carryOut(verdict, now.usedBytes());
    if (verdict.collect()) {
      collectAndReview();
    }
  }

  private void collectAndReview() {
    Activity<TaskAttempt> before = readActivity();
    long startNanos = System.nanoTime();
    heap.collect();
    long liveBytes = heap.read().occupiedBytes();
    Verdict<TaskAttempt> verdict;
    synchronized (ledger) {
      verdict = ledger.reviewAfterCollection(liveBytes, before, startNanos, System.nanoTime());
      recordBlockers(verdict);
    }
    carryOut(verdict, liveBytes);
  }

  private void recordBlockers(Verdict<TaskAttempt> verdict) {
    if (!verdict.collect()
        && ledger.hasWaiting()
        && ledger.holders().stream().allMatch(TaskAttempt::isAbandoned)) {
      blockers = ledger.holders();
    }
  }

  /** Tests if a task has had to wait for stuck tasks alone, none of which has ended since. */
  boolean isBlockedByStuckTasks() {
    synchronized (ledger) {
      return !blockers.isEmpty();
    }
  }

  private void carryOut(Verdict<TaskAttempt> verdict, long usedBytes) {
    List<TaskAttempt> holders;
    synchronized (ledger) {
      holders = ledger.holders();
    }
    holders.stream().filter(each -> !each.hasStarted()).forEach(pools::resume);
    long freeBytes = Math.max(0, maxBytes - usedBytes);
    verdict.rejected().forEach(each -> pools.reject(each, freeBytes, maxBytes));
  }

  private Activity<TaskAttempt> readActivity() {
    var parents = new HashMap<TaskAttempt, Integer>();
    boolean computing = false;
    for (TaskAttempt attempt : pools.attempts()) {
      Thread thread = attempt.thread();
      if (thread != null && attempt.tasksOut() > 0 && Worker.isParked(thread)) {
        parents.put(attempt, attempt.depth());
      } else {
        computing |= attempt.hasStarted();
      }
    }
    return new Activity<>(parents, computing, pools.endedTasks());
  }

  @Override
  public void close() {
    reviewer.shutdown();
  }
}
