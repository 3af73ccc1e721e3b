package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures the latency of single no-op tasks. Single use; not thread-safe. */
final class LatencyLoop implements CompletionCallback<Long> {

  private static final int TIMEOUT_SECONDS = 20;

  private final PeerDriver driver;
  private final Semaphore ended = new Semaphore(0);
  private volatile @Nullable Throwable failure;

  LatencyLoop(PeerDriver driver) {
    this.driver = driver;
  }

  @Override
  public void done(Long value) {
    ended.release();
  }

  @Override
  public void failed(Throwable cause) {
    failure = cause;
    ended.release();
  }

  /**
   * Adds the times in nanoseconds from submitting a task until the calling thread has its result.
   * Blocks.
   */
  void run(Duration length, Samples samples) throws Exception {
    long endsNanos = System.nanoTime() + length.toNanos();
    for (long from = System.nanoTime(); from - endsNanos < 0; from = System.nanoTime()) {
      driver.submit(TaskKind.NO_OP, samples.count(), this);
      if (!ended.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new MeasurementFailure("a task had no result in %d s".formatted(TIMEOUT_SECONDS));
      }
      samples.add(System.nanoTime() - from);
      Throwable cause = failure;
      if (cause != null) {
        throw new MeasurementFailure("a task failed: " + cause);
      }
    }
  }
}
