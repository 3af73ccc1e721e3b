package io.cusinart.core.execution;

import io.cusinart.api.internal.IsolatedComputation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a {@link WorkerPool} and the slots that their bodies hold. Detects bodies that
 * wait for tasks, are parked, or ignore their cancellation. Guarded by the pool's lock.
 */
final class WorkerRegistry {

  private static final Logger LOG = LoggerFactory.getLogger(WorkerRegistry.class);

  private static final long MIN_OVERRUN_NANOS = 1_000_000_000;

  private final Set<Worker> workers = new LinkedHashSet<>();
  private final TaskSlots<TaskAttempt> slots;
  private final Condition slotReleased;

  private int stuck;
  private long ended;

  /**
   * Creates an empty registry. {@code slotReleased} is signalled when a body no longer holds its
   * slot.
   */
  WorkerRegistry(TaskSlots<TaskAttempt> slots, Condition slotReleased) {
    this.slots = slots;
    this.slotReleased = slotReleased;
  }

  void add(Worker worker) {
    workers.add(worker);
  }

  /** Removes a thread that ends. Idempotent. */
  void remove(Worker worker) {
    if (workers.remove(worker)) {
      releaseEndedSlot(worker);
      worker.retire();
      stuck -= worker.stuck ? 1 : 0;
    }
  }

  /** Returns the number of bodies that run, without the stuck ones. */
  int runningCount() {
    return (int) workers.stream().filter(each -> each.isRunning() && !each.isFinishing()).count();
  }

  /** Returns how many bodies that are not cancelled may take longer than this. */
  int countLongerThan(long nanos, long nowNanos) {
    return (int)
        running()
            .filter(each -> each.hasStarted() && !each.cancelled())
            .filter(
                each -> mayOutlast(nanos, nowNanos - each.startedNanos(), each.predictedNanos()))
            .count();
  }

  /**
   * Tests if a body may exceed a limit. One that is far beyond its prediction may take any time.
   */
  static boolean mayOutlast(long limitNanos, long ranNanos, long predictedNanos) {
    return Math.max(ranNanos, predictedNanos) > limitNanos
        || (ranNanos > MIN_OVERRUN_NANOS && ranNanos / 2 > predictedNanos);
  }

  private Stream<TaskAttempt> running() {
    return workers.stream()
        .filter(Worker::isRunning)
        .map(each -> Objects.requireNonNull(each.current));
  }

  /** Returns the bodies that hold slots and whose computations are decoded. */
  List<RunningBody> bodies() {
    return workers.stream()
        .filter(each -> each.isRunning() && !each.isWaiting() && each.isDecoded())
        .map(each ->
            new RunningBody(Objects.requireNonNull(each.current), each.thread, each.kernelThread))
        .toList();
  }

  /** Returns the attempts that ignore their cancellation, also if no sweep has found them. */
  List<TaskAttempt> findStuck(long nowNanos, long graceNanos) {
    return workers.stream()
        .filter(each -> each.current != null)
        .map(each -> Objects.requireNonNull(each.current))
        .filter(each ->
            each.isAbandoned()
                || (each.cancelled() && each.ignoresCancellation(nowNanos, graceNanos)))
        .toList();
  }

  /** Returns how many bodies have given up their slots for good. */
  long endedCount() {
    return ended;
  }

  /** Returns the number of threads that were left to bodies which ignore their cancellation. */
  int stuckCount() {
    return stuck;
  }

  /**
   * Returns the number of parked bodies that do not wait for tasks. Called once each sweep.
   *
   * @param maxReplaced the number of them for which the pool adds slots; up to it, they take
   *     nothing from other programs
   */
  int countParked(Predicate<TaskAttempt> isIdle, int maxReplaced) {
    int parked = 0;
    for (Worker worker : workers) {
      boolean stays = worker.staysParked(isIdle);
      parked += stays ? 1 : 0;
      worker.setOccupying(!stays || parked > maxReplaced);
    }
    return parked;
  }

  /** Returns the number of bodies that have released their slots until their code is here. */
  int countAwaitingCode() {
    return (int) workers.stream().filter(each -> each.isWaiting() && !each.isDecoded()).count();
  }

  /** Returns the number of abandoned bodies whose threads still count for the pool. */
  int countAbandoned() {
    return (int)
        workers.stream()
            .filter(each -> each.isRunning() && Objects.requireNonNull(each.current).isAbandoned())
            .count();
  }

  /**
   * Finds bodies that have begun or ended to wait for tasks without announcing it. Returns whether
   * more slots are free than before.
   */
  boolean detectWaits() {
    int before = slots.running();
    for (Worker worker : workers) {
      if (worker.changesWait()) {
        setWaiting(worker, !worker.isWaiting());
      }
    }
    return slots.running() < before;
  }

  /** Releases the slot of a body that waits for tasks, or takes it back. */
  void setWaiting(Worker worker, boolean waiting) {
    TaskAttempt task = Objects.requireNonNull(worker.current);
    worker.setWaiting(waiting, System.nanoTime());
    if (waiting) {
      slots.release(task);
      slotReleased.signal();
    } else {
      slots.reclaim(task);
    }
  }

  /** Releases the slot of a body that has ended, or whose thread no longer counts. */
  void releaseEndedSlot(Worker worker) {
    if (worker.isRunning()) {
      if (worker.isWaiting()) {
        setWaiting(worker, false);
      }
      slots.endTask();
      ended++;
      slotReleased.signal();
    }
  }

  /** Returns the attempts whose bodies have ignored their cancellation for this long. */
  List<TaskAttempt> findUnresponsive(long nowNanos, long graceNanos) {
    var unresponsive = new ArrayList<TaskAttempt>();
    for (Worker worker : workers) {
      TaskAttempt attempt = worker.current;
      if (attempt != null && attempt.ignoresCancellation(nowNanos, graceNanos)) {
        unresponsive.add(attempt);
      }
    }
    return unresponsive;
  }

  /**
   * Stops counting threads that are occupied by abandoned bodies, up to the limit, so that new
   * threads can replace them.
   */
  void detachStuck(StuckLimit limit) {
    limit.observe(stuck, (int) running().filter(TaskAttempt::cancelled).count());
    for (Worker worker : workers) {
      TaskAttempt attempt = worker.current;
      if (attempt != null && attempt.isAbandoned() && !worker.stuck && stuck < limit.value()) {
        releaseEndedSlot(worker);
        worker.stuck = true;
        worker.setOccupying(false);
        stuck++;
        warnOfStuck(attempt, worker.thread.getStackTrace(), limit.value());
      }
    }
  }

  private void warnOfStuck(TaskAttempt attempt, StackTraceElement[] stack, int maxStuck) {
    LOG.warn(
        "Task [{}], a [{}], ignores its cancellation at [{}]: another thread replaces"
            + " the one it keeps; [{}] of at most [{}] such tasks; {}",
        attempt.id(),
        attempt.computationName(),
        stack.length == 0 ? "no frame" : stack[0],
        stuck,
        maxStuck,
        IsolatedComputation.ADVICE);
  }
}
