package io.cusinart.cli.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ChildMemoryTest {
  private static final long MIB = 1 << 20;

  private static long defaultHeapMib(long roomMib, int children, long workerHeapMib) {
    return new ChildMemory(roomMib * MIB).defaultHeap(children, workerHeapMib * MIB) / MIB;
  }

  @Test
  void theDeclaredMemoryFitsTheOldGeneration() {
    assertThat(ChildMemory.heapFor(1)).isEqualTo(128 * MIB);
    assertThat(ChildMemory.heapFor(1_024 * MIB)).isEqualTo(1_600 * MIB);
  }

  @Test
  void theDefaultHeapIsAShareOfTheRoomUpToTheHeapOfTheWorker() {
    assertThat(defaultHeapMib(16_384, 4, 247)).isEqualTo(256);
    assertThat(defaultHeapMib(16_384, 4, 8_192)).isEqualTo(3_968);
  }

  @Test
  void littleRoomLeadsToFewerChildrenBeforeSmallerOnes() {
    assertThat(defaultHeapMib(2_048, 32, 8_192)).isEqualTo(512);
    assertThat(defaultHeapMib(400, 32, 8_192)).isEqualTo(256);
    assertThat(defaultHeapMib(0, 32, 8_192)).isEqualTo(64);
  }
}
