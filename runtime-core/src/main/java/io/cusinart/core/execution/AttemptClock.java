package io.cusinart.core.execution;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The times of one attempt on its worker: arrival, start, deadline and processor time. Started by
 * the thread of the body, and read by any thread.
 */
final class AttemptClock {

  /**
   * Shortest predicted run time for which processor time is measured. The two readings of a
   * thread's clock cost up to 3 µs, over a hundredth of a shorter run.
   */
  private static final long MIN_MEASURED_NANOS = 250_000;

  private static final long PROGRESS_INTERVAL_NANOS = 100_000_000;

  private final Request.RunTask task;
  private final LongSupplier cpuClock;
  private final long arrivedNanos;
  private volatile long startedNanos;
  private long cpuStartedNanos = -1;
  private long lastProgressNanos;
  private @Nullable Instant deadline;

  AttemptClock(Request.RunTask task, LongSupplier cpuClock, long nowNanos) {
    this.task = task;
    this.cpuClock = cpuClock;
    this.arrivedNanos = nowNanos;
    this.lastProgressNanos = nowNanos - PROGRESS_INTERVAL_NANOS;
  }

  /** Starts the run time. All time before counts as time in the queue. */
  void start(long nowNanos) {
    startedNanos = nowNanos;
  }

  /** Starts the processor time of the calling thread, unless the task is too short for that. */
  void startCpuTime() {
    boolean measured = !task.blocking() && task.predictedNanos() >= MIN_MEASURED_NANOS;
    cpuStartedNanos = measured ? cpuClock.getAsLong() : -1;
  }

  long startedNanos() {
    return startedNanos;
  }

  long ageNanos(long nowNanos) {
    return nowNanos - arrivedNanos;
  }

  boolean isOverdue(long nowNanos) {
    return ageNanos(nowNanos) > task.remainingNanos();
  }

  /** Returns whether progress may be reported now, which is true at most ten times a second. */
  synchronized boolean claimProgressReport(long nowNanos) {
    boolean due = nowNanos - lastProgressNanos >= PROGRESS_INTERVAL_NANOS;
    if (due) {
      lastProgressNanos = nowNanos;
    }
    return due;
  }

  synchronized Instant deadline() {
    if (deadline == null) {
      // The clocks are read in this order so that a pause between them cannot shorten the deadline.
      long leftNanos = task.remainingNanos() - ageNanos(System.nanoTime());
      deadline = Instant.now().plusNanos(leftNanos);
    }
    return deadline;
  }

  /** Returns the durations up to now. Must be called by the thread of the body. */
  Reply.Timing timing(long waitedNanos, long nowNanos) {
    long cpuNanos = cpuStartedNanos < 0 ? 0 : Math.max(0, cpuClock.getAsLong() - cpuStartedNanos);
    return new Reply.Timing(
        startedNanos - arrivedNanos, nowNanos - startedNanos, cpuNanos, waitedNanos);
  }

  /** Returns the clock of the calling thread's CPU time, which is negative if it is unknown. */
  static LongSupplier threadCpuClock() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled()
        ? threads::getCurrentThreadCpuTime
        : () -> -1;
  }
}
