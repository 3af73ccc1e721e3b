package io.cusinart.core.submission;

import io.cusinart.core.settings.SubmissionSettings;
import io.cusinart.core.submission.task.AdaptiveSweep;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the tasks that one engine has in flight, by number and by encoded bytes. Thread-safe.
 *
 * <p>A single task that exceeds a limit is rejected. A {@code map} waits instead as soon as three
 * quarters of a limit are used; the last quarter is left for single tasks, which cannot wait. A
 * {@code map} may exceed the three quarters by the batch that it has already read.
 *
 * <p>Unless the number of tasks is configured, it grows with the slots of the cluster, as far as
 * the heap allows.
 */
final class InFlightLimiter {

  /** The reason for a rejection, and the delay after which a new submission may succeed. */
  record Rejection(String detail, Duration retryAfter) {}

  private static final Duration MIN_RETRY = Duration.ofMillis(10);
  private static final Duration MAX_RETRY = Duration.ofSeconds(5);
  private static final Duration DEFAULT_RETRY = Duration.ofSeconds(1);
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * Weight of the newest measurement in the exponentially weighted moving averages of the rates.
   */
  private static final double SMOOTHING_FACTOR = 0.2;

  /** A {@code map} may use three quarters of these, which covers its window of two per slot. */
  private static final int TASKS_PER_SLOT = 3;

  /** Leaves most of the heap to the program: a held task needs about 1 KiB and its input. */
  private static final long HEAP_BYTES_PER_TASK = 16 * 1_024;

  private final SubmissionSettings settings;
  private final long heapBytes;
  private volatile int maxTasks;
  private final long maxBytes;
  private final Executor executor;
  private final AtomicInteger tasks = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong releasedTasks = new AtomicLong();
  private final AtomicLong releasedBytes = new AtomicLong();
  private final AdaptiveSweep sweeping = new AdaptiveSweep();
  private final Set<Runnable> waiters = ConcurrentHashMap.newKeySet();

  // The following fields are the state of the last measurement, written only by the thread that
  // calls updateRates.
  private long measuredNanos;
  private long lastReleasedTasks;
  private long lastReleasedBytes;
  private volatile double tasksPerSecond;
  private volatile double bytesPerSecond;

  /**
   * Creates a limiter with nothing in flight. Calls of {@code map} that wait for capacity are
   * resumed on {@code executor}.
   */
  InFlightLimiter(SubmissionSettings settings, long heapBytes, Executor executor, long nowNanos) {
    this.settings = settings;
    this.heapBytes = heapBytes;
    this.maxTasks = settings.maxInFlight();
    this.maxBytes = settings.effectiveMaxInFlightBytes();
    this.executor = executor;
    this.measuredNanos = nowNanos;
  }

  /** Adapts the default limit to the slots of all pools. Must be called by one thread at a time. */
  void followSlots(long slots) {
    if (settings.followsCluster()) {
      long wanted = Math.min(TASKS_PER_SLOT * slots, heapBytes / HEAP_BYTES_PER_TASK);
      maxTasks = Math.clamp(wanted, settings.maxInFlight(), Integer.MAX_VALUE);
      wakeIfBelowMapLimit();
    }
  }

  /** Returns the number of tasks in flight, counting each element of a batch. */
  int tasks() {
    return tasks.get();
  }

  /** Returns the schedule of the sweeps that pending tasks need. */
  AdaptiveSweep sweeping() {
    return sweeping;
  }

  /** Returns the encoded bytes in flight. */
  long bytes() {
    return bytes.get();
  }

  /**
   * Admits a task, or returns the reason for its rejection. If nothing else is in flight, a task of
   * any size is admitted.
   */
  Optional<Rejection> tryAcquire(EncodedTask task) {
    int size = task.encodedBytes();
    int inFlightTasks = tasks.addAndGet(task.outcomes());
    sweeping.requestFrequentSweeps();
    long inFlightBytes = bytes.addAndGet(size);
    Optional<Rejection> rejection = Optional.empty();
    if (inFlightTasks > maxTasks) {
      rejection = Optional.of(rejectTaskCount(inFlightTasks - task.outcomes()));
    } else if (inFlightBytes > maxBytes && inFlightBytes > size) {
      rejection = Optional.of(rejectBytes(inFlightBytes - size, size));
    }
    rejection.ifPresent(_ -> subtract(task));
    return rejection;
  }

  private Rejection rejectTaskCount(int out) {
    return new Rejection(
        String.format(
            Locale.ROOT,
            "this engine has %d tasks in flight, and the limit (cusinart.execution.max-in-flight)"
                + " is %d; wait for tasks to complete, use map, or raise the limit",
            out,
            maxTasks),
        retryAfter(maxTasks / 10.0, tasksPerSecond));
  }

  private Rejection rejectBytes(long out, int size) {
    return new Rejection(
        String.format(
            Locale.ROOT,
            "this engine has tasks of %d bytes in flight, this task has %d bytes, and the limit"
                + " (cusinart.execution.max-in-flight-bytes) is %d; wait for tasks to complete, use"
                + " map, or raise the limit",
            out,
            size,
            maxBytes),
        retryAfter(Math.max(size, maxBytes / 10.0), bytesPerSecond));
  }

  /**
   * Returns the time until this amount will probably have been released. The caller asks for more
   * than the capacity for one task, because other submitters wait for capacity too.
   */
  private static Duration retryAfter(double amount, double perSecond) {
    if (perSecond <= 0) {
      return DEFAULT_RETRY;
    }
    double nanos = amount / perSecond * NANOS_PER_SECOND;
    return Duration.ofNanos(
        (long) Math.clamp(nanos, (double) MIN_RETRY.toNanos(), (double) MAX_RETRY.toNanos()));
  }

  /** Admits a task regardless of the limits, for a {@code map} that has waited for capacity. */
  void acquire(EncodedTask task) {
    tasks.addAndGet(task.outcomes());
    sweeping.requestFrequentSweeps();
    bytes.addAndGet(task.encodedBytes());
  }

  /** Removes a task that has ended. */
  void release(EncodedTask task) {
    releasedTasks.addAndGet(task.outcomes());
    releasedBytes.addAndGet(task.encodedBytes());
    subtract(task);
  }

  private void subtract(EncodedTask task) {
    tasks.addAndGet(-task.outcomes());
    bytes.addAndGet(-task.encodedBytes());
    wakeIfBelowMapLimit();
  }

  private void wakeIfBelowMapLimit() {
    if (hasWaiters() && isBelowMapLimit()) {
      wakeAll(waiters, executor);
    }
  }

  /** Removes the actions from a concurrent set, and runs each once. */
  static void wakeAll(Set<Runnable> waiters, Executor executor) {
    for (Runnable each : List.copyOf(waiters)) {
      if (waiters.remove(each)) {
        executor.execute(each);
      }
    }
  }

  /** Returns whether a job waits for capacity. */
  boolean hasWaiters() {
    return !waiters.isEmpty();
  }

  /** Describes the limit to which the tasks in flight are nearest, and how to raise it. */
  String describeMapLimit() {
    if ((double) bytes.get() / maxBytes > (double) tasks.get() / maxTasks) {
      return "%s bytes (cusinart.execution.max-in-flight-bytes); raise the limit, or make the inputs smaller"
          .formatted(maxBytes);
    }
    return "%s tasks (cusinart.execution.max-in-flight); %s"
        .formatted(
            maxTasks,
            settings.followsCluster()
                ? "raise the heap of this JVM, on which the default depends, or set the limit"
                : "raise the limit unless that is intended");
  }

  /**
   * Returns whether a {@code map} may send more tasks. If not, {@code wake} is called once, as soon
   * as it may.
   */
  boolean hasCapacity(Runnable wake) {
    if (isBelowMapLimit()) {
      return true;
    }
    waiters.add(wake);
    // Checks again, because a task that was released just before did not find this waiter.
    return isBelowMapLimit() && waiters.remove(wake);
  }

  private boolean isBelowMapLimit() {
    return tasks.get() < mapLimit() && bytes.get() < maxBytes - maxBytes / 4;
  }

  /** Returns the number of tasks in flight at which a {@code map} waits. */
  int mapLimit() {
    int most = maxTasks;
    return most - most / 4;
  }

  /** Measures the rates at which tasks are released. Must be called by one thread at a time. */
  void updateRates(long nowNanos) {
    double seconds = (nowNanos - measuredNanos) / NANOS_PER_SECOND;
    if (seconds <= 0) {
      return;
    }
    long totalTasks = releasedTasks.get();
    long totalBytes = releasedBytes.get();
    tasksPerSecond = smooth(tasksPerSecond, (totalTasks - lastReleasedTasks) / seconds);
    bytesPerSecond = smooth(bytesPerSecond, (totalBytes - lastReleasedBytes) / seconds);
    lastReleasedTasks = totalTasks;
    lastReleasedBytes = totalBytes;
    measuredNanos = nowNanos;
  }

  private static double smooth(double before, double now) {
    return before + SMOOTHING_FACTOR * (now - before);
  }
}
