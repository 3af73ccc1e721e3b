package io.cusinart.core.node.memory;

import java.util.Comparator;
import java.util.List;

/**
 * Decides how much stored data fits into a heap. Immutable.
 *
 * @param durable whether the node has a data directory; otherwise snapshots are in the heap too
 * @param configuredBytes the sum of the limits that the operator has set for single services
 */
record MemoryPolicy(long heapBytes, boolean durable, long configuredBytes) {

  private static final double SHARE = 0.55;
  private static final double SHARE_WITHOUT_DISK = 0.3;

  /** Heap that a busy node needs besides its data. It lowers the share of heaps below 120 MiB. */
  private static final long BUSY_NODE_BYTES = 54L << 20;

  /** Heap that an idle node needs. */
  private static final long IDLE_NODE_BYTES = 32L << 20;

  /** Each service can store this part of the heap, however much the others have stored. */
  private static final int GUARANTEE_DIVISOR = 128;

  /** The use of others counts in steps of this part of the heap, so that limits change rarely. */
  private static final int STEP_DIVISOR = 1_024;

  /** Returns the limit for the stored data of all services. */
  long limitBytes() {
    long share = (long) (heapBytes * (durable ? SHARE : SHARE_WITHOUT_DISK));
    return Math.max(
        Math.min(share, Math.max(heapBytes - BUSY_NODE_BYTES, heapBytes / 4)),
        Math.min(configuredBytes, Math.max(heapBytes - IDLE_NODE_BYTES, heapBytes / 2)));
  }

  /** Returns the limit for one service, while others use so much of the budget. */
  long limitBeside(long otherBytes) {
    long step = Math.max(1, heapBytes / STEP_DIVISOR);
    return Math.max(limitBytes() - otherBytes / step * step, heapBytes / GUARANTEE_DIVISOR);
  }

  /**
   * Returns the size up to which all shards can grow without exceeding a limit together; 0 if they
   * exceed it already. Shards above that size keep what they have (water-filling).
   */
  static long shardLimit(List<Long> shardBytes, long limitBytes) {
    long remaining = limitBytes;
    int count = shardBytes.size();
    for (long each : shardBytes.stream().sorted(Comparator.reverseOrder()).toList()) {
      if (each <= remaining / count) {
        return remaining / count;
      }
      remaining -= each;
      count--;
    }
    return shardBytes.isEmpty() ? Long.MAX_VALUE : 0;
  }
}
