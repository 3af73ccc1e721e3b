package io.cusinart.core.submission;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The expected size of large results, by computation. Thread-safe.
 *
 * <p>Windows and batches are sized by run time. Without this estimate, a fast computation with
 * large results would have enough of them in flight to fill the heap of its submitter.
 */
final class ResultSizes {
  private static final long MIN_TRACKED_BYTES = 256;
  private static final int DECAY = 16;

  /** Makes a batch, which is filled with 1 ms of work, end at about 256 KB of results. */
  private static final long NANOS_PER_BYTE = 4;

  private final Map<String, Long> estimates = new ConcurrentHashMap<>();

  /** Records the size of one result. The estimate rises at once and falls slowly. */
  void observe(String computation, long bytes) {
    if (bytes >= MIN_TRACKED_BYTES || estimates.containsKey(computation)) {
      estimates.merge(computation, bytes, (old, now) -> Math.max(now, old - old / DECAY));
    }
  }

  /** Returns the expected size of one result, or 0 if all were small. */
  long expectedBytes(String computation) {
    return estimates.getOrDefault(computation, 0L);
  }

  /** Returns the time that is assumed for sending one result. */
  long transferNanos(String computation) {
    return NANOS_PER_BYTE * expectedBytes(computation);
  }
}
