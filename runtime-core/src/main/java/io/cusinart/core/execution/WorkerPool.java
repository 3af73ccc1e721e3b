package io.cusinart.core.execution;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.LaneSettings;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Threads that run task bodies. {@link PoolAdmission} decides which tasks are admitted, and {@link
 * TaskSlots} and {@link MemoryGate} which start. Thread-safe.
 *
 * <p>{@link IdleThreads} starts a thread when a task may start and no thread is idle. A thread ends
 * after ten idle seconds. Bodies of three kinds hold no slot, so that others can run beside them:
 *
 * <ul>
 *   <li><b>Bodies that wait for tasks.</b> A {@code Future} of the engine announces the wait to the
 *       pool. Other waits, for example at a latch, are detected by an idle thread, which checks
 *       every few milliseconds while nested tasks find no slot.
 *   <li><b>Parked bodies.</b> A body that is parked for another reason at two sweeps in a row uses
 *       no processor; the cpu pool gets an additional slot for each, unless {@link ParkedBodies}
 *       finds that something computes for it.
 *   <li><b>Stuck bodies.</b> A body that ignores its cancellation keeps its thread. If there are
 *       too many of them, the pool rejects new tasks, because the memory that these bodies hold
 *       cannot be freed.
 * </ul>
 */
final class WorkerPool {

  private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * Maximum time that a body waits for a slot after its tasks have ended. It then continues even
   * without a free slot.
   */
  private static final long RECLAIM_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Size of a pool.
   *
   * @param threads number of bodies that run at once
   * @param maxThreads limit of that number while bodies are parked; equals {@code threads} if the
   *     pool does not grow for parked bodies
   * @param queueBound number of tasks that may wait
   */
  record Size(int threads, int maxThreads, int queueBound) {
    /** Factor by which the cpu pool may grow while bodies are parked. */
    private static final int GROWTH_FACTOR = 8;

    /** Number of threads to which the cpu pool may grow in any case. */
    private static final int MIN_GROWTH_LIMIT = 64;

    static Size ofCpuPool(ExecutionSettings settings) {
      int threads = settings.effectiveCpuThreads();
      int maxThreads = Math.max(MIN_GROWTH_LIMIT, GROWTH_FACTOR * threads);
      return new Size(threads, maxThreads, settings.queueBound());
    }

    static Size ofBlockingPool(ExecutionSettings settings) {
      int threads = settings.blockingThreads();
      return new Size(threads, threads, settings.queueBound());
    }

    /** Tests if this is the size of a cpu pool, which grows for parked bodies. */
    boolean grows() {
      return maxThreads > threads;
    }
  }

  /**
   * Numbers of waiting tasks, running bodies, and bodies that ignore their cancellation, with the
   * limit of those.
   */
  record Counts(int queued, int running, int stuck, int maxStuck) {
    boolean isAtStuckLimit() {
      return stuck >= maxStuck;
    }

    /** Tests if no task waits and none runs, apart from those that ignore their cancellation. */
    boolean isIdle() {
      return queued == 0 && running == 0;
    }
  }

  private Size size;
  private final MemoryGate memory;
  private final Consumer<TaskAttempt> onAnswered;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition slotReleased = lock.newCondition();
  private final Runnable wakeIdleThreads = this::signalIdleThreads;
  private final PoolAdmission admission;
  private final NestedQueue<TaskAttempt> queue;
  private final TaskSlots<TaskAttempt> slots;
  private final WorkerRegistry workers;
  private final IdleThreads idle;
  private final Anticipation anticipation;
  private final BusyTime busyTime = new BusyTime(System::nanoTime);
  private final StuckLimit stuckLimit = new StuckLimit();
  private final PoolGrowth growth = new PoolGrowth();
  private LaneSettings limits;
  private boolean closed;

  /**
   * Creates a pool without threads.
   *
   * @param onAnswered is called with each attempt after its last reply was sent
   */
  WorkerPool(
      Size size,
      LaneSettings limits,
      ThreadFactory factory,
      MemoryGate memory,
      Consumer<TaskAttempt> onAnswered) {
    this.size = size;
    this.limits = limits;
    this.memory = memory;
    this.onAnswered = onAnswered;
    this.admission = new PoolAdmission(size.threads(), size.queueBound(), limits);
    this.queue = admission.queue();
    this.slots = new TaskSlots<>(size.threads(), limits.maxWaiting(), queue);
    this.workers = new WorkerRegistry(slots, slotReleased);
    this.anticipation = new Anticipation(queue, lock.newCondition());
    this.idle =
        new IdleThreads(
            queue, slots, workers, lock.newCondition(), () -> factory.newThread(this::runAttempts));
    adaptStuckLimit();
  }

  private void adaptStuckLimit() {
    stuckLimit.adapt(limits.maxStuck(), size.grows() ? size.threads() : 0);
  }

  private <T extends @Nullable Object> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  private void locked(Runnable action) {
    lock.lock();
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }

  /** Sets another size and other limits. Waiting and running tasks are not affected. */
  void adapt(Size newSize, LaneSettings newLimits) {
    locked(() -> {
      size = newSize;
      limits = newLimits;
      adaptStuckLimit();
      slots.setSlots(newSize.threads());
      slots.setMaxWaiting(newLimits.maxWaiting());
      admission.adapt(newSize.threads(), newSize.queueBound(), newLimits);
      // Surplus threads end; missing ones are started by the next sweep.
      idle.wakeAll();
    });
  }

  /** Admits an attempt if the result is {@code ADMITTED}. */
  PoolAdmission.Result offer(TaskAttempt attempt) {
    lock.lock();
    try {
      if (closed) {
        return PoolAdmission.Result.CLOSED;
      }
      PoolAdmission.Result result =
          isAtStuckLimit() ? PoolAdmission.Result.STUCK : admission.offer(attempt);
      if (result == PoolAdmission.Result.ADMITTED) {
        anticipation.onOffered();
        idle.wakeOrStartThread();
      }
      return result;
    } finally {
      lock.unlock();
    }
  }

  /** Returns a lower bound of the time that this attempt would wait. */
  long minWaitNanos(TaskAttempt attempt) {
    return locked(() -> admission.minWaitNanos(attempt));
  }

  /**
   * Returns the total predicted run time of the waiting tasks, divided by the number of threads.
   */
  Duration backlog() {
    return locked(admission::backlog);
  }

  /** Returns the expected time until the queue has space for this attempt. */
  long untilRoomNanos(TaskAttempt attempt) {
    return locked(() -> admission.untilRoomNanos(attempt));
  }

  /** Removes a waiting attempt. Returns false if it does not wait. */
  boolean remove(TaskAttempt attempt) {
    return locked(() -> queue.remove(attempt));
  }

  /** Lets an attempt start if it waits for memory. */
  void resume(TaskAttempt attempt) {
    locked(() -> {
      if (queue.resume(attempt)) {
        idle.wakeOrStartThread();
      }
    });
  }

  /** Removes and returns all waiting attempts. */
  List<TaskAttempt> drain() {
    return locked(queue::drain);
  }

  /** Rejects new attempts from now on, and ends each thread when its body has ended. */
  void close() {
    locked(() -> {
      closed = true;
      idle.wakeAll();
      slotReleased.signalAll();
    });
  }

  /** Records a run time with its prediction, to learn how accurate predictions are. */
  void recordRun(Request.RunTask task, long ranNanos) {
    locked(() -> {
      admission.recordRun(task.predictedNanos(), ranNanos);
      queue.recordRun(task.depth(), task.priority(), task.predictedNanos(), ranNanos);
    });
  }

  /** Returns the total time for which threads have been occupied by bodies. */
  long busyNanos() {
    return locked(busyTime::totalNanos);
  }

  /** Returns the capacity that is reported to submitters. */
  Reply.Pool capacity() {
    return locked(() ->
        new Reply.Pool(slots.window(workers.countAwaitingCode()), slots.idle(), queue.size()));
  }

  /** Returns the current counts. */
  Counts counts() {
    return locked(() ->
        new Counts(queue.size(), workers.runningCount(), workers.stuckCount(), stuckLimit.value()));
  }

  /** Returns how many bodies may run for longer than this. */
  int countLongerThan(Duration limit) {
    return locked(
        () -> workers.countLongerThan(TimeUnit.NANOSECONDS.convert(limit), System.nanoTime()));
  }

  /** Returns the bodies that hold slots and whose computations are decoded. */
  List<RunningBody> bodies() {
    return locked(workers::bodies);
  }

  /** Returns the attempts that ignore their cancellation, also after the pool was closed. */
  List<TaskAttempt> stuckAttempts() {
    return locked(() -> workers.findStuck(System.nanoTime(), limits.stuckAfter().toNanos()));
  }

  /** Sets the submitters for whose next tasks a thread may wait; see {@link Anticipation}. */
  void setBacklogged(Set<Long> submitters) {
    locked(() -> anticipation.setBacklogged(submitters));
  }

  private void signalIdleThreads() {
    locked(idle::wakeAll);
  }

  private void runAttempts() {
    var self = new Worker(queue.threadShares().newMember());
    var slot = new Slot(self);
    var before = ThreadStateSnapshot.of(self.thread);
    TellSenders.passToNewThreads();
    try {
      for (TaskAttempt next = awaitNext(self); next != null; next = awaitNext(self)) {
        try {
          next.runIn(slot);
        } finally {
          before.restore();
          memory.release(next);
          onAnswered.accept(next);
        }
        self.builds.add(next, wakeIdleThreads);
      }
    } finally {
      removeThread(self);
    }
  }

  /** Returns the next attempt to run, or null if this thread is to end. Blocks. */
  private @Nullable TaskAttempt awaitNext(Worker self) {
    lock.lock();
    try {
      idle.register(self);
      if (self.current != null && !self.stuck) {
        anticipation.awaitSuccessor(self.current);
      }
      workers.releaseEndedSlot(self);
      self.setCurrent(null);
      if (!self.stuck && !self.builds.hasUnloaded()) {
        self.setCurrent(awaitStartable(self.builds));
      }
      if (self.current == null) {
        workers.remove(self);
      }
      if (queue.hasNested()) {
        idle.wakeOrStartThread();
      }
      return self.current;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable TaskAttempt startNext() {
    TaskAttempt next = slots.startNext();
    while (next != null && !memory.tryReserve(next)) {
      slots.endTask();
      queue.defer(next);
      memory.reviewSoon();
      next = slots.startNext();
    }
    countBusyThreads();
    return next;
  }

  private void countBusyThreads() {
    busyTime.setBusyThreads(Math.min(slots.running(), size.threads()));
  }

  private @Nullable TaskAttempt awaitStartable(UsedBuilds builds) {
    long remainingNanos = IDLE_TIMEOUT_NANOS;
    idle.enter();
    try {
      TaskAttempt next = startNext();
      while (next == null && !closed && remainingNanos > 0) {
        remainingNanos = idle.awaitTask(remainingNanos);
        if (builds.hasUnloaded()) {
          return null;
        }
        next = startNext();
      }
      return next;
    } catch (InterruptedException _) {
      // Code that an earlier body has started still interrupts this thread. Replacing the thread is
      // simpler than distinguishing such interrupts from others.
      return null;
    } finally {
      idle.leave();
    }
  }

  /** The slot of the body that a thread runs. */
  private final class Slot implements BodySlot {
    private final Worker worker;

    Slot(Worker worker) {
      this.worker = worker;
    }

    @Override
    public void release() {
      locked(() -> {
        worker.setAnnounced(true);
        if (worker.isRunning() && !worker.isWaiting()) {
          workers.setWaiting(worker, true);
          idle.wakeOrStartThread();
        }
      });
    }

    @Override
    public void reclaim() {
      locked(() -> {
        // A cancelled body does not wait for a slot, because it should end soon.
        if (worker.isWaiting() && !Objects.requireNonNull(worker.current).cancelled()) {
          awaitReclaim();
        }
        worker.setAnnounced(false);
        if (worker.isWaiting()) {
          workers.setWaiting(worker, false);
        }
      });
    }

    @Override
    public long waitedNanos() {
      return worker.waitedNanos(System.nanoTime());
    }
  }

  private void awaitReclaim() {
    long remainingNanos = RECLAIM_TIMEOUT_NANOS;
    try {
      while (!slots.mayReclaim() && remainingNanos > 0 && !closed) {
        remainingNanos = slotReleased.awaitNanos(remainingNanos);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Removes a thread that ends, normally or by an error, and makes sure that another one runs the
   * waiting tasks.
   */
  private void removeThread(Worker self) {
    locked(() -> {
      workers.remove(self);
      idle.wakeOrStartThread();
    });
  }

  /**
   * Detects stuck, waiting and parked bodies and adapts the slots. Must be called every 100 ms.
   *
   * @param inspected the state of the parked {@link #bodies}; null if the pool does not grow
   * @return attempts that will never run, because stuck bodies hold all threads and no other thread
   *     may be started
   */
  List<TaskAttempt> sweep(ParkedBodies.@Nullable Result inspected, long nowNanos) {
    for (TaskAttempt attempt : findUnresponsive(nowNanos)) {
      // This happens outside the lock, because sending a reply calls code outside this class.
      if (attempt.abandon()) {
        onAnswered.accept(attempt);
      }
    }
    lock.lock();
    try {
      workers.detachStuck(stuckLimit);
      idle.detectWaits();
      addSlots(inspected, nowNanos);
      countBusyThreads();
      idle.wakeOrStartAll();
      return hasOnlyStuckThreads() ? queue.drain() : List.of();
    } finally {
      lock.unlock();
    }
  }

  private List<TaskAttempt> findUnresponsive(long nowNanos) {
    return locked(() -> workers.findUnresponsive(nowNanos, limits.stuckAfter().toNanos()));
  }

  /** Adds a slot for each parked body, and spare slots if nested tasks seem to be blocked. */
  private void addSlots(ParkedBodies.@Nullable Result inspected, long nowNanos) {
    int parked =
        workers.countParked(
            each -> inspected == null || inspected.idle().contains(each),
            size.maxThreads() - size.threads());
    boolean allParked = parked == slots.running();
    if (inspected != null) {
      var bodies =
          new PoolGrowth.Bodies(
              slots.running(), parked, inspected.doubtful(), workers.endedCount());
      slots.setSlots(growth.slotsFor(size, bodies, nowNanos));
      List<RunningBody> occupying =
          workers.bodies().stream().filter(b -> !inspected.idle().contains(b.attempt())).toList();
      StalledPrograms.review(occupying, queue, anticipation.backlogged(), nowNanos);
    }
    if (slots.openSpareIfBlocked(allParked)) {
      idle.startThreadIfNone();
    }
  }

  /**
   * Tests if the limit of stuck bodies is reached and abandoned bodies hold all remaining threads.
   */
  private boolean hasOnlyStuckThreads() {
    return isAtStuckLimit() && workers.countAbandoned() >= slots.count();
  }

  private boolean isAtStuckLimit() {
    return workers.stuckCount() >= stuckLimit.value();
  }
}
