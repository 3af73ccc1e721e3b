package io.cusinart.files.internal.s3;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Blocks the thread of a request until its client has made progress, and takes the thread out of
 * the pool once the request has waited for more than a moment. Only {@link #signal} is thread-safe.
 */
final class ClientWait implements AutoCloseable {

  /** The total time for which a request may wait within the pool. */
  private static final long PATIENCE_NANOS = Duration.ofMillis(20).toNanos();

  private final RequestThreads threads;
  private final Semaphore signals = new Semaphore(0);
  private long patienceNanos = PATIENCE_NANOS;
  private boolean isTransfer;

  ClientWait(RequestThreads threads) {
    this.threads = threads;
  }

  /** Makes the waiting thread test its condition again. */
  void signal() {
    signals.release();
  }

  /** Waits for a condition. Returns false if the time runs out. */
  boolean until(BooleanSupplier condition, Duration timeout) {
    long leftNanos = timeout.toNanos();
    for (signals.drainPermits(); !condition.getAsBoolean(); signals.drainPermits()) {
      if (leftNanos <= 0) {
        return false;
      } else if (patienceNanos <= 0 && !isTransfer) {
        becomeTransfer();
      }
      long waited = awaitSignal(isTransfer ? leftNanos : patienceNanos);
      patienceNanos -= waited;
      leftNanos -= waited;
    }
    return true;
  }

  private void becomeTransfer() {
    isTransfer = threads.addTransfer();
    if (!isTransfer) {
      throw new S3Exception(
          503,
          "SlowDown",
          "this node has %s transfers, the limit; try again"
              .formatted(RequestThreads.MAX_TRANSFERS));
    }
  }

  private long awaitSignal(long nanos) {
    long start = System.nanoTime();
    try {
      boolean _ = signals.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the node is stopping");
    }
    return System.nanoTime() - start;
  }

  /** Returns the thread to the pool. */
  @Override
  public void close() {
    if (isTransfer) {
      isTransfer = false;
      threads.removeTransfer();
    }
  }
}
