package io.cusinart.core.internal.blocks;

import com.sun.management.ThreadMXBean;
import io.cusinart.core.support.heap.HeapGauge;
import java.lang.management.ManagementFactory;
import java.util.function.BooleanSupplier;

/**
 * The part of this JVM's heap that shared results and their readers leave free, so that no {@link
 * OutOfMemoryError} hits a thread of the node. Thread-safe.
 */
final class HeapReserve {

  /** Results are written to disk while less than this part of the heap is free. */
  private static final int SPILL_DIVISOR = 6;

  /** Garbage is collected when less than this part seems to be free. */
  private static final int COLLECT_DIVISOR = 12;

  /** A collection must free this part. It is larger, so that collections do not follow closely. */
  private static final int REQUIRED_DIVISOR = 8;

  /** A thread that has allocated less than this part has not filled the heap. */
  private static final int BLAMELESS_DIVISOR = 64;

  /** Loaded on first use, because most nodes never need the gauge's classes. */
  private static final class Gauge {
    static final HeapGauge INSTANCE = new HeapGauge();
  }

  private final Runtime runtime = Runtime.getRuntime();
  private final long maxBytes = runtime.maxMemory();

  /** Returns whether results should leave the heap. Does not block. */
  boolean isShort() {
    return !seemsFree(maxBytes / SPILL_DIVISOR);
  }

  /**
   * Returns a test of whether the calling thread may keep more objects.
   *
   * @param spill writes results to disk; called before garbage is collected
   */
  BooleanSupplier watch(Runnable spill) {
    long startBytes = allocatedBytes();
    return () ->
        seemsFree(maxBytes / COLLECT_DIVISOR)
            || (startBytes >= 0 && allocatedBytes() - startBytes < maxBytes / BLAMELESS_DIVISOR)
            || reclaim(spill);
  }

  private boolean reclaim(Runnable spill) {
    spill.run();
    Gauge.INSTANCE.collect();
    return unoccupiedBytes() >= maxBytes / REQUIRED_DIVISOR;
  }

  private boolean seemsFree(long bytes) {
    return unoccupiedBytes() >= bytes || maxBytes - Gauge.INSTANCE.read().usedBytes() >= bytes;
  }

  private long unoccupiedBytes() {
    return maxBytes - runtime.totalMemory() + runtime.freeMemory();
  }

  /** Returns all bytes that the calling thread has allocated; -1 if the JVM does not count them. */
  private static long allocatedBytes() {
    return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
            && threads.isThreadAllocatedMemorySupported()
        ? threads.getCurrentThreadAllocatedBytes()
        : -1;
  }
}
