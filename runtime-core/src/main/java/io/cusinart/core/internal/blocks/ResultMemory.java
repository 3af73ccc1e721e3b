package io.cusinart.core.internal.blocks;

import io.cusinart.core.internal.memory.MemoryReport;
import io.cusinart.core.internal.memory.NodeMemory;

/**
 * The share of a node's memory budget that its shared results have. They give way to stored data
 * and to buffers, because only results can be written to disk. Thread-safe; never blocks.
 */
final class ResultMemory implements BlockStore.Limits {

  private final BlockSettings settings;
  private final long heapBytes;
  private final NodeMemory memory;
  private final HeapReserve reserve;

  ResultMemory(BlockSettings settings, long heapBytes, NodeMemory memory, HeapReserve reserve) {
    this.settings = settings;
    this.heapBytes = heapBytes;
    this.memory = memory;
    this.reserve = reserve;
  }

  @Override
  public long minBytes() {
    return settings.guaranteedMemoryBytes(heapBytes);
  }

  @Override
  public long maxBytes() {
    MemoryReport report = memory.report();
    long usedBytes = report.storedBytes() + memory.budget().borrowedBytes();
    return settings.memoryBytesBeside(heapBytes, report.limitBytes(), usedBytes);
  }

  @Override
  public boolean isHeapShort() {
    return reserve.isShort();
  }
}
