package io.cusinart.core.internal.results;

import java.time.Duration;

/**
 * Tells from periodic samples when a batch is too slow to keep the claims of its later elements.
 * Time in which the batch waits for the store hardly counts: its elements would be no faster
 * elsewhere, and small batches would add to the store's load. Pure; not thread-safe.
 */
final class BatchPace {

  static final Duration SAMPLE_INTERVAL = Duration.ofMillis(50);

  private static final int MAX_BUSY_IN_ONE_ELEMENT = 3;
  private static final int MAX_BUSY = 10;
  private static final int MAX_SAMPLES = 100;

  private int samples;
  private int busySamples;
  private int busyInElement;
  private int lastPosition;

  /**
   * Adds a sample, and returns true if the batch is slow.
   *
   * @param position that of the running element
   * @param busy whether it runs the user's code, or waits for another holder of its key
   */
  boolean recordSample(int position, boolean busy) {
    int weight = busy ? 1 : 0;
    samples++;
    busySamples += weight;
    busyInElement = weight + (position == lastPosition ? busyInElement : 0);
    lastPosition = position;
    return busyInElement >= MAX_BUSY_IN_ONE_ELEMENT
        || busySamples >= MAX_BUSY
        || samples >= MAX_SAMPLES;
  }
}
