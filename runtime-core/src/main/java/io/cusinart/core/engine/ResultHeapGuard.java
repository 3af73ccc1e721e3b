package io.cusinart.core.engine;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.heap.HeapGauge;
import java.util.Optional;

/**
 * Decides that the results of a {@code mapAll} do not fit into the heap, before an {@link
 * OutOfMemoryError} hits a thread of the network or of the actors. Thread-safe.
 *
 * <p>A decoded result may be much larger than its encoding, so the guard measures the heap. It
 * gives up if less than a reserve for the results in transit is free, and the outstanding results
 * would not fit into that rest.
 */
final class ResultHeapGuard {

  /** The heap that holds the results. */
  interface Heap {
    long maxBytes();

    /** Returns at least {@code wanted}, or else the free bytes after a full collection. Blocks. */
    long freeBytes(long wanted);

    static Heap ofThisJvm() {
      return new JvmHeap();
    }
  }

  /** The least heap that a result takes, with its place in the list. */
  private static final long OVERHEAD_BYTES = 32;

  /** The heap is measured whenever the results have grown by this fraction of it. */
  private static final int CHECKS_PER_HEAP = 512;

  /** Several results may be in transit, and each of them in several copies. */
  private static final int RESULTS_IN_RESERVE = 8;

  private static final int MIN_RESERVE_DIVISOR = 12;
  private static final int MAX_RESERVE_DIVISOR = 4;

  /** A result is in memory twice while it is decoded. */
  private static final int COPIES = 2;

  private final Heap heap;
  private final long maxBytes;
  private final long total;
  private long count;
  private long checkedBytes;
  private boolean full;

  /**
   * Creates the guard of one job.
   *
   * @param total number of inputs, or -1 if it is unknown
   */
  ResultHeapGuard(Heap heap, long total) {
    this.heap = heap;
    this.maxBytes = heap.maxBytes();
    this.total = total;
  }

  /**
   * Counts decoded results. Returns a failure, at most once, if the job must end.
   *
   * @param encodedBytes encoded size of all results so far
   * @param largestBytes encoded size of the largest of them
   */
  synchronized Optional<RuntimeFailure> add(int results, long encodedBytes, long largestBytes) {
    count += results;
    long bytes = encodedBytes + count * OVERHEAD_BYTES;
    if (full || count == total || bytes - checkedBytes < maxBytes / CHECKS_PER_HEAP) {
      return Optional.empty();
    }
    checkedBytes = bytes;
    long reserve =
        Math.clamp(
            RESULTS_IN_RESERVE * largestBytes,
            maxBytes / MIN_RESERVE_DIVISOR,
            maxBytes / MAX_RESERVE_DIVISOR);
    double outstanding =
        total < count ? reserve : (double) COPIES * (total - count) * bytes / count;
    long wanted = (long) Math.min((double) reserve, outstanding);
    full = heap.freeBytes(wanted) < wanted;
    return full ? Optional.of(failure()) : Optional.empty();
  }

  private RuntimeFailure failure() {
    return new RuntimeFailure.Invalid(
        ("the results of mapAll do not fit into this program's heap of %s MiB, which is full after"
                + " %s results; use engine.stream, which does not keep them, or raise -Xmx")
            .formatted(maxBytes >> 20, total < count ? count : count + " of " + total));
  }

  private static final class JvmHeap implements Heap {
    private final Runtime runtime = Runtime.getRuntime();

    @Override
    public long maxBytes() {
      return runtime.maxMemory();
    }

    /** Tries the cheaper measurements first; most jobs never load the gauge's classes. */
    @Override
    public long freeBytes(long wanted) {
      if (unoccupiedBytes() >= wanted) {
        return wanted;
      }
      var gauge = new HeapGauge();
      if (maxBytes() - gauge.read().usedBytes() >= wanted) {
        return wanted;
      }
      gauge.collect();
      return unoccupiedBytes();
    }

    private long unoccupiedBytes() {
      return maxBytes() - runtime.totalMemory() + runtime.freeMemory();
    }
  }
}
