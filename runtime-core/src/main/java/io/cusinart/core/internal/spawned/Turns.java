package io.cusinart.core.internal.spawned;

import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * The access to the object of one actor: for one task alone, or for several that only read. They
 * get it in the order in which they have asked, so that reads starve no other call. Thread-safe.
 */
final class Turns {
  private record Holder(TaskContext task, @Nullable CallingBody body) {}

  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock(true);
  private final Semaphore readers = new Semaphore(ReadTask.MAX_RUNNING, true);

  // Guarded by this object.
  private final Map<Thread, Holder> running = new HashMap<>(2);
  private boolean refusing;
  private boolean interrupted;

  /** Waits for a turn, which must be {@linkplain #end ended}. Returns false if no call may run. */
  boolean begin(TaskContext task, boolean shared) throws InterruptedException {
    if (shared) {
      beginShared();
    } else {
      BodyThreads.lockWithoutSlot(lock.writeLock());
    }
    synchronized (this) {
      running.put(Thread.currentThread(), new Holder(task, BodyThreads.caller()));
      return !refusing;
    }
  }

  private void beginShared() throws InterruptedException {
    if (!readers.tryAcquire(0, TimeUnit.NANOSECONDS)) {
      Optional<CallingBody> body = Optional.ofNullable(BodyThreads.caller());
      body.ifPresent(CallingBody::releaseSlot);
      try {
        readers.acquire();
      } finally {
        body.ifPresent(CallingBody::reclaimSlot);
      }
    }
    try {
      BodyThreads.lockWithoutSlot(lock.readLock());
    } finally {
      if (!isHeld()) {
        readers.release();
      }
    }
  }

  /** Ends the turn of the calling thread, if it has one. */
  void end() {
    if (!isHeld()) {
      return;
    }
    synchronized (this) {
      running.remove(Thread.currentThread());
      interrupted &= !running.isEmpty();
    }
    if (lock.isWriteLockedByCurrentThread()) {
      lock.writeLock().unlock();
    } else {
      lock.readLock().unlock();
      readers.release();
    }
  }

  /** Tests if the calling thread has a turn. */
  boolean isHeld() {
    return lock.isWriteLockedByCurrentThread() || lock.getReadHoldCount() > 0;
  }

  /** Returns the task of the calling thread, or else the one that has the object to itself. */
  synchronized Optional<TaskContext> task() {
    Holder own = running.get(Thread.currentThread());
    return own == null && lock.isWriteLocked()
        ? running.values().stream().findAny().map(Holder::task)
        : Optional.ofNullable(own).map(Holder::task);
  }

  /** Tests if a task that has a turn waits for tasks or actors. */
  synchronized boolean isWaiting() {
    return running.values().stream()
        .map(Holder::body)
        .anyMatch(body -> body != null && body.isWaiting());
  }

  /** Lets no further call run. Returns false if that was so before. */
  synchronized boolean refuseCalls() {
    boolean first = !refusing;
    refusing = true;
    return first;
  }

  synchronized boolean refusesCalls() {
    return refusing;
  }

  /** Interrupts the calls of other threads, after {@code before} has run. */
  synchronized void interruptCalls(Runnable before) {
    for (Thread thread : running.keySet()) {
      if (!thread.equals(Thread.currentThread())) {
        before.run();
        interrupted = true;
        thread.interrupt();
      }
    }
  }

  /** Tests if calls that {@link #interruptCalls} has interrupted are still running. */
  synchronized boolean isInterrupted() {
    return interrupted;
  }

  /** Waits for a turn alone that belongs to no task, which must be {@linkplain #end ended}. */
  void beginLast() {
    lock.writeLock().lock();
  }
}
