package io.cusinart.cli.options;

import com.typesafe.config.Config;
import java.util.Optional;

/**
 * The memory that the programs on a worker may take beside the worker's own JVM. Immutable.
 *
 * @param count the number of programs that may run at once
 * @param heapMib the heap of each
 */
public record DriverMemory(int count, long heapMib) {

  /** The share of the memory that the launcher gives to the heap of a node. */
  public static final int LAUNCHER_PERCENT = 60;

  /** The JVM's own default. */
  private static final int MIN_PERCENT = 25;

  /** The heap's share of what the programs leave. The rest is for buffers, code and the system. */
  private static final int REMAINDER_PERCENT = 80;

  /** The memory of a program outside its heap. */
  private static final long OVERHEAD_MIB = 128;

  /** Reads the settings below {@code cusinart}. */
  public static DriverMemory of(Config settings) {
    return new DriverMemory(
        settings.getBoolean("code.shipping") ? settings.getInt("drivers.max-running") : 0,
        settings.getBytes("drivers.max-heap") >> 20);
  }

  private long totalMib() {
    return count * (heapMib + OVERHEAD_MIB);
  }

  /** Returns the share of a machine's memory for the worker's heap. */
  public int heapPercent(long memoryMib) {
    return Math.clamp(
        REMAINDER_PERCENT * (memoryMib - totalMib()) / memoryMib, MIN_PERCENT, LAUNCHER_PERCENT);
  }

  /** Returns a warning if the programs do not fit beside a worker with this heap. */
  public Optional<String> describeOvercommit(long workerHeapMib, long memoryMib) {
    return count == 0 || workerHeapMib + OVERHEAD_MIB + totalMib() <= memoryMib
        ? Optional.empty()
        : Optional.of(
            ("a heap of %s MiB and %s programs of %s MiB do not fit into the memory of %s MiB, so the"
                    + " system may kill one; lower the heap, drivers.max-running or drivers.max-heap")
                .formatted(workerHeapMib, count, heapMib, memoryMib));
  }
}
