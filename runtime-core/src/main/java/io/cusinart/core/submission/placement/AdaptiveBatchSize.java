package io.cusinart.core.submission.placement;

/**
 * Chooses how many inputs of a {@code map} travel together: enough to fill a millisecond of a
 * worker, so that they share the cost of a message, but few enough to leave work for every
 * processor. Not thread-safe.
 *
 * <p>The size starts at 1, doubles with every full batch, and returns to 1 when an input was slow
 * to arrive. Thus ready inputs never wait for more than one batch of slow ones.
 */
public final class AdaptiveBatchSize {

  /** Largest number of elements in a batch. */
  public static final int MAX_ELEMENTS = 1_024;

  private static final long TARGET_RUN_NANOS = 1_000_000;
  private static final long SLOW_READ_NANOS = 100_000;
  private static final int BATCHES_PER_PROCESSOR = 2;

  /** One submitter cannot keep more processors busy with batches of a millisecond. */
  private static final int MAX_PROCESSORS = 32;

  private int currentLimit = 1;

  /** Creates the size of a job that has sent nothing yet. */
  public AdaptiveBatchSize() {}

  /**
   * Returns how many elements the next batch may have.
   *
   * @param elementNanos predicted run time of an element; 0 if unknown
   * @param capacity number of elements that may be in flight
   * @param processors number of processors of all workers, at least 1
   */
  public int limit(long elementNanos, long capacity, int processors) {
    if (elementNanos <= 0) {
      return 1;
    }
    long share = capacity / ((long) BATCHES_PER_PROCESSOR * Math.min(processors, MAX_PROCESSORS));
    long fitting = Math.min(TARGET_RUN_NANOS / elementNanos, share);
    return Math.clamp(fitting, 1, currentLimit);
  }

  /** Records that a batch reached its limit, so that the next one may be larger. */
  public void recordFullBatch() {
    currentLimit = Math.min(MAX_ELEMENTS, 2 * currentLimit);
  }

  /**
   * Records how long an input took to arrive. Returns whether it was slow, in which case the size
   * returns to 1.
   */
  public boolean recordRead(long readNanos) {
    if (readNanos > SLOW_READ_NANOS) {
      currentLimit = 1;
      return true;
    }
    return false;
  }
}
