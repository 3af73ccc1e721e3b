package io.cusinart.core.execution;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a {@link WorkerPool} and the state of its body. Guarded by the pool's lock, except
 * for {@link #waitedNanos}.
 */
final class Worker {

  final Thread thread;
  final Optional<Path> kernelThread;
  final UsedBuilds builds = new UsedBuilds();
  private final ThreadShares.Member share;

  /** The running attempt, or null between two attempts. */
  @Nullable TaskAttempt current;

  /**
   * True if the body ignores its cancellation. The body then keeps the thread, which is no longer
   * counted as one of the pool.
   */
  boolean stuck;

  boolean registered;

  /** True while the body waits for tasks and holds no slot. */
  private boolean waiting;

  /**
   * True while the body is in a wait that it has announced. It then also announces when it
   * continues.
   */
  private boolean announced;

  private @Nullable TaskAttempt parkedWithTasksAtCheck;
  private @Nullable TaskAttempt parkedAtSweep;

  /** Time that the body has spent in earlier waits for tasks. */
  private volatile long waitedNanos;

  /** Start of the current wait, or 0 if the body does not wait. */
  private volatile long waitingSinceNanos;

  /** Creates the state of the calling thread. */
  Worker(ThreadShares.Member share) {
    this.share = share;
    this.thread = Thread.currentThread();
    this.kernelThread = thread.isVirtual() ? Optional.empty() : KernelThreads.current();
  }

  /** Sets the attempt that the thread runs, or null for none. */
  void setCurrent(@Nullable TaskAttempt next) {
    if (current != null) {
      share.endTask();
    }
    current = next;
    waiting = false;
    announced = false;
    setOccupying(true);
    // Few bodies wait for tasks; the others are spared the volatile writes.
    if (waitedNanos != 0 || waitingSinceNanos != 0) {
      waitedNanos = 0;
      waitingSinceNanos = 0;
    }
  }

  /** Records that the thread ends. */
  void retire() {
    setCurrent(null);
    share.leave();
  }

  /** Sets whether the body, if it holds a slot, counts towards the share of its program. */
  void setOccupying(boolean occupying) {
    if (occupying && current != null && !stuck && !waiting) {
      share.occupy(current.program());
    } else {
      share.release();
    }
  }

  /** Tests if the thread runs a body that is not stuck. */
  boolean isRunning() {
    return current != null && !stuck;
  }

  /** Tests if the body has returned, and the thread only sends its last reply. */
  boolean isFinishing() {
    return current != null && current.hasStarted() && current.thread() == null;
  }

  /** Tests if the computation of the body has been loaded and decoded. */
  boolean isDecoded() {
    return current != null && current.body().computationClass().isPresent();
  }

  boolean isWaiting() {
    return waiting;
  }

  void setAnnounced(boolean newAnnounced) {
    announced = newAnnounced;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written under the pool's lock only
  void setWaiting(boolean newWaiting, long nowNanos) {
    waiting = newWaiting;
    setOccupying(true);
    if (newWaiting) {
      waitingSinceNanos = nowNanos;
    } else {
      waitedNanos += nowNanos - waitingSinceNanos;
      waitingSinceNanos = 0;
    }
  }

  /** Returns how long the body has waited for its own tasks. Thread-safe. */
  long waitedNanos(long nowNanos) {
    long since = waitingSinceNanos;
    return waitedNanos + (since == 0 ? 0 : nowNanos - since);
  }

  /**
   * Tests if the body has begun or ended to wait for tasks without announcing it, for example at a
   * latch. A body counts as waiting if it has unfinished tasks and its thread is parked, either
   * without a time limit or at two calls of this method in a row.
   */
  boolean changesWait() {
    TaskAttempt body = current;
    if (body == null || stuck || announced) {
      return false;
    }
    boolean parked = body.tasksOut() > 0 && isParked();
    boolean parkedBefore = parkedWithTasksAtCheck == body;
    parkedWithTasksAtCheck = parked ? body : null;
    return waiting
        ? !parked
        : parked && (parkedBefore || thread.getState() == Thread.State.WAITING);
  }

  /**
   * Tests if the body was parked and idle, for another reason than waiting for tasks, both now and
   * at the previous call.
   */
  boolean staysParked(Predicate<TaskAttempt> isIdle) {
    TaskAttempt parked =
        current != null && !stuck && !waiting && isParked() && isIdle.test(current)
            ? current
            : null;
    boolean stays = parked != null && parkedAtSweep == parked && !parked.isFetching();
    parkedAtSweep = parked;
    return stays;
  }

  private boolean isParked() {
    return isParked(thread);
  }

  static boolean isParked(Thread thread) {
    return switch (thread.getState()) {
      case WAITING, TIMED_WAITING, BLOCKED -> true;
      case NEW, RUNNABLE, TERMINATED -> false;
    };
  }
}
