package io.cusinart.core.execution;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a {@link WorkerPool} that have no task, because they wait for one or are starting.
 * Wakes or starts one when a task may start. While nested tasks find no slot, one of them checks
 * every few milliseconds whether the bodies that hold the slots wait for tasks. Guarded by the
 * pool's lock.
 */
final class IdleThreads {

  private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);

  private static final long MIN_CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long MAX_CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final NestedQueue<TaskAttempt> queue;
  private final TaskSlots<TaskAttempt> slots;
  private final WorkerRegistry workers;
  private final Condition taskMayStart;
  private final Supplier<Thread> newThread;
  private int idleThreads;
  private int startingThreads;

  /** True while an idle thread checks for bodies that wait for tasks. */
  private boolean checking;

  private long checkIntervalNanos = MIN_CHECK_INTERVAL_NANOS;

  /**
   * Creates an empty set of threads.
   *
   * @param taskMayStart a condition of the pool's lock
   * @param newThread creates a thread of the pool without starting it
   */
  IdleThreads(
      NestedQueue<TaskAttempt> queue,
      TaskSlots<TaskAttempt> slots,
      WorkerRegistry workers,
      Condition taskMayStart,
      Supplier<Thread> newThread) {
    this.queue = queue;
    this.slots = slots;
    this.workers = workers;
    this.taskMayStart = taskMayStart;
    this.newThread = newThread;
  }

  /** Wakes an idle thread for a task that may start, or starts a thread if there are too few. */
  void wakeOrStartThread() {
    int startable = slots.startable();
    if (startable > idleThreads + startingThreads) {
      startThread();
    } else if (startable > 0) {
      taskMayStart.signal();
    } else if (idleThreads + startingThreads == 0 && slots.isStarved()) {
      // The new thread checks whether the bodies that hold the slots wait for tasks of this queue.
      startThread();
    }
  }

  /** Provides a thread for each task that may start, and wakes all threads if any task waits. */
  void wakeOrStartAll() {
    for (int missing = slots.startable() - idleThreads - startingThreads; missing > 0; missing--) {
      startThread();
    }
    if (idleThreads > 0 && queue.size() > 0) {
      wakeAll();
    }
  }

  void wakeAll() {
    taskMayStart.signalAll();
  }

  /** Starts a thread unless one is idle or starting. */
  void startThreadIfNone() {
    if (idleThreads + startingThreads == 0) {
      startThread();
    }
  }

  private void startThread() {
    startingThreads++;
    boolean started = false;
    try {
      newThread.get().start();
      started = true;
    } catch (OutOfMemoryError e) {
      // The existing threads continue to run the queued tasks, and the next sweep tries again to
      // start a thread.
      LOG.warn("No thread could be started for [{}] waiting tasks", queue.size(), e);
    } finally {
      startingThreads -= started ? 0 : 1;
    }
  }

  /** Records that a thread has started. Idempotent. */
  void register(Worker self) {
    if (!self.registered) {
      self.registered = true;
      workers.add(self);
      startingThreads--;
    }
  }

  /** Counts the calling thread as idle until it calls {@link #leave}. */
  void enter() {
    idleThreads++;
    checkIntervalNanos = MIN_CHECK_INTERVAL_NANOS;
  }

  void leave() {
    idleThreads--;
  }

  /** Waits until a task may be able to start. Returns the time that remains. */
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  long awaitTask(long remainingNanos) throws InterruptedException {
    return checking || !slots.isStarved()
        ? taskMayStart.awaitNanos(remainingNanos)
        : remainingNanos - awaitAndCheckBodies();
  }

  /**
   * Waits for one check interval, then checks whether bodies wait for tasks. The interval doubles
   * after each check that finds none. Returns the time that has passed.
   */
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  private long awaitAndCheckBodies() throws InterruptedException {
    checking = true;
    try {
      long remainingNanos = taskMayStart.awaitNanos(checkIntervalNanos);
      boolean found = detectWaits();
      long passedNanos = checkIntervalNanos - remainingNanos;
      checkIntervalNanos =
          found
              ? MIN_CHECK_INTERVAL_NANOS
              : Math.min(2 * checkIntervalNanos, MAX_CHECK_INTERVAL_NANOS);
      return passedNanos;
    } finally {
      checking = false;
    }
  }

  /** Returns whether a body that waits without having announced it has freed a slot. */
  boolean detectWaits() {
    boolean found = workers.detectWaits();
    if (found) {
      wakeOrStartThread();
    }
    return found;
  }
}
