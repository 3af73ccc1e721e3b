package io.cusinart.state.replica;

import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks after a fixed delay, in groups. With thousands of tasks per second, a separate timer
 * for each task would wake a thread for each. Thread-safe.
 */
final class CoarseTimer {

  private record ScheduledTask(long dueNanos, Runnable task) {}

  private final Scheduler scheduler;
  private final Duration delay;
  private final Queue<ScheduledTask> scheduled = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean checking = new AtomicBoolean();

  /** Creates a timer that runs each task between one and two delays after its submission. */
  CoarseTimer(Scheduler scheduler, Duration delay) {
    this.scheduler = scheduler;
    this.delay = delay;
  }

  /** Schedules a task, which must not block. */
  void run(Runnable task) {
    scheduled.add(new ScheduledTask(scheduler.nanoTime() + delay.toNanos(), task));
    scheduleCheck();
  }

  private void scheduleCheck() {
    if (!scheduled.isEmpty() && checking.compareAndSet(false, true)) {
      var _ = scheduler.after(delay, this::runDueTasks);
    }
  }

  private void runDueTasks() {
    long now = scheduler.nanoTime();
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
