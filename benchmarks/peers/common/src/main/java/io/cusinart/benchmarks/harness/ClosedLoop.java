package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A closed-loop load: one thread submits tasks and keeps a fixed number of them in flight. Single
 * use; not thread-safe.
 */
final class ClosedLoop<T> implements CompletionCallback<T> {

  private static final int TIMEOUT_SECONDS = 20;

  /** Submits the task with the number {@code i}. */
  @FunctionalInterface
  interface Submit<T> {
    void submit(int i, CompletionCallback<T> callback) throws Exception;
  }

  private final int inFlight;
  private final Submit<T> submit;
  private final Semaphore free;
  private final LongAdder completed = new LongAdder();
  private final LongAdder sum = new LongAdder();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  ClosedLoop(int inFlight, Submit<T> submit) {
    this.inFlight = inFlight;
    this.submit = submit;
    this.free = new Semaphore(inFlight);
  }

  @Override
  public void done(T value) {
    completed.increment();
    if (value instanceof Long number) {
      sum.add(number);
    }
    free.release();
  }

  @Override
  public void failed(Throwable cause) {
    failure.compareAndSet(null, cause);
    free.release();
  }

  /**
   * Submits tasks for some time, and waits until all are completed. Blocks.
   *
   * @return the completed tasks per second , measured until the last submission, which may be after
   *     the end of the requested time
   * @throws MeasurementFailure if a task fails
   */
  double run(Duration length) throws Exception {
    long beganNanos = System.nanoTime();
    long endsNanos = beganNanos + length.toNanos();
    for (int i = 0; System.nanoTime() - endsNanos < 0 && failure.get() == null; i++) {
      await(1);
      submit.submit(i, this);
    }
    double perSecond = completed.sum() * 1e9 / (System.nanoTime() - beganNanos);
    awaitAll();
    return perSecond;
  }

  /**
   * Submits this many tasks, and waits until all are completed. Blocks.
   *
   * @throws MeasurementFailure if a task fails
   */
  void runTasks(int count) throws Exception {
    for (int i = 0; i < count && failure.get() == null; i++) {
      await(1);
      submit.submit(i, this);
    }
    awaitAll();
  }

  private void awaitAll() throws InterruptedException {
    await(inFlight);
    Throwable cause = failure.get();
    if (cause != null) {
      throw new MeasurementFailure("a task failed: " + cause);
    }
  }

  private void await(int permits) throws InterruptedException {
    if (!free.tryAcquire(permits, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new MeasurementFailure(
          "no task completed in %d s, with %d in flight".formatted(TIMEOUT_SECONDS, inFlight));
    }
  }

  /** Returns the number of completed tasks. */
  long completed() {
    return completed.sum();
  }

  /** Returns the sum of all numeric results. */
  long sum() {
    return sum.sum();
  }
}
