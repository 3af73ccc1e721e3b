package io.cusinart.childjvms.isolation;

import java.util.List;
import java.util.Set;

/**
 * The memory that the child JVMs of all workers of a machine or container may take together.
 * Immutable.
 *
 * @param roomBytes what is left for them if this worker fills its heap. The other workers count
 *     with what they use, because their full heaps may add up to all the memory
 * @param limitBytes what the other processes leave of the container now; unlimited on a machine,
 *     whose OOM killer ends only a child
 * @param children the present ones, the oldest first
 */
record ChildMemory(long roomBytes, long limitBytes, List<Usage> children) {
  private static final long MIB = 1 << 20;

  /** The smallest heap of a child, and the unit of all others. */
  static final long MIN_HEAP_BYTES = 64 * MIB;

  /** The memory of a JVM outside its heap. */
  private static final long OVERHEAD_BYTES = 128 * MIB;

  /** Fewer children run at once if their share of the memory is less than this. */
  private static final long PREFERRED_HEAP_BYTES = 512 * MIB;

  /**
   * The memory of a process.
   *
   * @param claimBytes what a child JVM may come to use; 0 for other processes
   * @param inside false if this worker is in a container, and the process is not
   */
  record Usage(long pid, long usedBytes, long claimBytes, boolean inside) {}

  /**
   * The readings of a machine.
   *
   * @param totalBytes the memory of the container, or else of the machine
   * @param limited whether this worker is in a container with a limit
   * @param availableBytes the free memory of the machine
   * @param processes the oldest first. Without a container, only the child JVMs are needed
   */
  record Host(long totalBytes, boolean limited, long availableBytes, List<Usage> processes) {}

  /** Returns the memory for children as one worker sees it. */
  static ChildMemory of(Host host, long worker, long workerHeapBytes) {
    long free = host.availableBytes();
    long left = host.totalBytes();
    long growth = sizeOf(workerHeapBytes);
    for (Usage each : host.processes()) {
      if (each.claimBytes() > 0) {
        free += each.usedBytes() - (each.inside() ? 0 : each.claimBytes());
      } else if (each.inside()) {
        left -= each.usedBytes();
        growth -= each.pid() == worker ? Math.min(growth, each.usedBytes()) : 0;
      }
    }
    return new ChildMemory(
        Math.max(0, Math.min(free, left - growth)),
        host.limited() ? left : Long.MAX_VALUE,
        host.processes().stream().filter(each -> each.claimBytes() > 0 && each.inside()).toList());
  }

  /** Returns the claims of all children except these. */
  long claimedBesides(Set<Long> pids) {
    return children.stream()
        .filter(each -> !pids.contains(each.pid()))
        .mapToLong(Usage::claimBytes)
        .sum();
  }

  /** Returns the claims of a child and of all older ones; 0 if it is unknown. */
  long claimedUpTo(long pid) {
    long sum = 0;
    for (Usage each : children) {
      sum += each.claimBytes();
      if (each.pid() == pid) {
        return sum;
      }
    }
    return 0;
  }

  boolean isLimited() {
    return limitBytes != Long.MAX_VALUE;
  }

  /** Returns the heap in which the declared memory fits the old generation, which is two thirds. */
  static long heapFor(long declaredBytes) {
    return (Math.ceilDiv(declaredBytes + declaredBytes / 2, MIN_HEAP_BYTES) + 1) * MIN_HEAP_BYTES;
  }

  /** Returns the heap of a child whose task declares nothing, if so many are to share the room. */
  long defaultHeap(int count, long workerHeapBytes) {
    long share =
        Math.max(
            roomBytes / count - OVERHEAD_BYTES,
            Math.min(PREFERRED_HEAP_BYTES, roomBytes - OVERHEAD_BYTES));
    long ofWorker = Math.ceilDiv(workerHeapBytes, MIN_HEAP_BYTES);
    return Math.max(1, Math.min(share / MIN_HEAP_BYTES, ofWorker)) * MIN_HEAP_BYTES;
  }

  /** Returns the memory that a child with this heap may come to use. */
  static long sizeOf(long heapBytes) {
    return heapBytes + OVERHEAD_BYTES;
  }
}
