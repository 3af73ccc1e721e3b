package io.cusinart.core.submission.placement;

import io.cusinart.api.ComputationCost;
import java.time.Duration;

/**
 * Chooses how many inputs of a job with keys travel together. Each batch waits twice for the result
 * store, so it is made longer than others, and reaches its size sooner. Not thread-safe.
 */
public final class KeyedBatchSize {

  /** Also the number of keys that a batch claims at once, of which a store records only so many. */
  private static final int MAX_ELEMENTS = 256;

  private static final Duration TARGET_RUN = Duration.ofMillis(50);

  /** Shorter, because blocking inputs that could wait side by side wait in turn in a batch. */
  private static final Duration BLOCKING_TARGET_RUN = Duration.ofMillis(10);

  /** The elements share one timeout, of which they are to need only this part. */
  private static final int TIMEOUT_PARTS = 10;

  private static final long TARGET_RESULT_BYTES = 512 * 1_024;
  private static final int GROWTH_FACTOR = 8;

  /** The measured time of a single task includes the store's, which is seldom this long. */
  private static final long LONG_RUN_NANOS = 1_000_000_000;

  private static final int BATCHES_PER_PROCESSOR = 2;
  private static final int MAX_PROCESSORS = 32;

  private final Duration timeout;
  private int currentLimit = 1;

  /** Creates the size of a job that has sent nothing yet, and whose tasks have this timeout. */
  public KeyedBatchSize(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * Tests if an input may be short enough to share a batch.
   *
   * @param learnedNanos its predicted run time; 0 if unknown
   */
  public static boolean mayBeShort(long learnedNanos, ComputationCost declared) {
    return declared.cpuTime().compareTo(TARGET_RUN) < 0
        && (learnedNanos > 0 ? learnedNanos < LONG_RUN_NANOS : declared.inputBytes() == 0);
  }

  /**
   * Returns how many elements the next batch may have.
   *
   * @param elementNanos predicted run time of an element; 0 if unknown
   * @param resultBytes expected size of its result; 0 if unknown
   * @param capacity number of elements that may be in flight
   * @param processors number of processors of all workers, at least 1
   */
  public int limit(
      long elementNanos, boolean blocking, long resultBytes, long capacity, int processors) {
    if (elementNanos <= 0) {
      return 1;
    }
    long share = capacity / ((long) BATCHES_PER_PROCESSOR * Math.min(processors, MAX_PROCESSORS));
    long targetNanos =
        Math.min(
            (blocking ? BLOCKING_TARGET_RUN : TARGET_RUN).toNanos(),
            timeout.toNanos() / TIMEOUT_PARTS);
    long fitting =
        Math.min(targetNanos / elementNanos, TARGET_RESULT_BYTES / Math.max(1, resultBytes));
    return Math.clamp(Math.min(fitting, share), 1, currentLimit);
  }

  /** Records that a batch reached its limit, so that the next one may be larger. */
  public void recordFullBatch() {
    currentLimit = Math.min(MAX_ELEMENTS, GROWTH_FACTOR * currentLimit);
  }

  /** Records that an input was slow to arrive, so that the next one does not wait for others. */
  public void recordSlowRead() {
    currentLimit = 1;
  }
}
