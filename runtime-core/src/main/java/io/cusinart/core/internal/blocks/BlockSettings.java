package io.cusinart.core.internal.blocks;

import com.typesafe.config.Config;

/**
 * The settings {@code cusinart.shared}. Immutable.
 *
 * @param maxMemoryBytes limit for the results in the heap; 0 for a quarter of the heap
 * @param maxDiskBytes limit for the results on disk
 */
public record BlockSettings(long maxMemoryBytes, long maxDiskBytes) {

  static final String MAX_MEMORY = "cusinart.shared.max-memory";
  static final String MAX_DISK = "cusinart.shared.max-disk";

  private static final int GUARANTEE_DIVISOR = 32;

  /** Checks that the limits are not negative. */
  public BlockSettings {
    if (maxMemoryBytes < 0 || maxDiskBytes < 0) {
      throw new IllegalArgumentException(
          "%s and %s must be at least 0 but are %s and %s"
              .formatted(MAX_MEMORY, MAX_DISK, maxMemoryBytes, maxDiskBytes));
    }
  }

  /** Reads the settings. */
  public static BlockSettings from(Config config) {
    return new BlockSettings(config.getBytes(MAX_MEMORY), config.getBytes(MAX_DISK));
  }

  /** Returns the heap that results may have, however much the node's services have stored. */
  long guaranteedMemoryBytes(long heapBytes) {
    return Math.min(effectiveMaxMemoryBytes(heapBytes), heapBytes / GUARANTEE_DIVISOR);
  }

  /**
   * Returns the heap that results may have while others use so much of the node's memory budget. A
   * configured limit above the budget enlarges it.
   */
  long memoryBytesBeside(long heapBytes, long budgetBytes, long usedBytes) {
    long own = effectiveMaxMemoryBytes(heapBytes);
    return Math.clamp(
        Math.max(budgetBytes, own) - usedBytes, guaranteedMemoryBytes(heapBytes), own);
  }

  private long effectiveMaxMemoryBytes(long heapBytes) {
    return maxMemoryBytes == 0 ? heapBytes / 4 : maxMemoryBytes;
  }
}
