package io.cusinart.state.replica;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks after a fixed delay, in groups. With thousands of tasks per second, a separate timer
 * for each task would wake a thread for each. Thread-safe.
 */
final class CoarseTimer {

  static final Executor ON_VIRTUAL_THREADS =
      task -> Thread.ofVirtual().name("cusinart-state").start(task);

  private record ScheduledTask(long dueNanos, Runnable task) {}

  private final long delayNanos;
  private final Executor timer;
  private final Queue<ScheduledTask> scheduled = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean checking = new AtomicBoolean();

  /** Creates a timer that runs each task between one and two delays after its submission. */
  CoarseTimer(Duration delay) {
    this.delayNanos = delay.toNanos();
    this.timer =
        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, ON_VIRTUAL_THREADS);
  }

  /** Runs a single task after a delay, on a virtual thread. */
  static void after(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, ON_VIRTUAL_THREADS)
        .execute(task);
  }

  /** Schedules a task, which must not block. */
  void run(Runnable task) {
    scheduled.add(new ScheduledTask(System.nanoTime() + delayNanos, task));
    scheduleCheck();
  }

  private void scheduleCheck() {
    if (!scheduled.isEmpty() && checking.compareAndSet(false, true)) {
      timer.execute(this::runDueTasks);
    }
  }

  private void runDueTasks() {
    long now = System.nanoTime();
    try {
      for (ScheduledTask next; (next = scheduled.peek()) != null && next.dueNanos - now <= 0; ) {
        scheduled.remove().task.run();
      }
    } finally {
      checking.set(false);
      scheduleCheck();
    }
  }
}
