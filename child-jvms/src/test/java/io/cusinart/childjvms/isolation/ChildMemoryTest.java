package io.cusinart.childjvms.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.childjvms.isolation.ChildMemory.Host;
import io.cusinart.childjvms.isolation.ChildMemory.Usage;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ChildMemoryTest {
  private static final long MIB = 1 << 20;

  private static long defaultHeapMib(long roomMib, int children, long workerHeapMib) {
    return new ChildMemory(roomMib * MIB, Long.MAX_VALUE, List.of())
            .defaultHeap(children, workerHeapMib * MIB)
        / MIB;
  }

  private static Usage usage(long pid, long usedMib, long claimMib, boolean inside) {
    return new Usage(pid, usedMib * MIB, claimMib * MIB, inside);
  }

  /** Returns what the worker with the id 1 and a heap of 512 MiB sees. */
  private static ChildMemory memory(long totalMib, boolean limited, long freeMib, Usage... all) {
    return ChildMemory.of(
        new Host(totalMib * MIB, limited, freeMib * MIB, List.of(all)), 1, 512 * MIB);
  }

  @Test
  void aContainerLeavesWhatItsOtherProcessesAndTheFullWorkerDoNotNeed() {
    ChildMemory memory =
        memory(
            2_048,
            true,
            20_000,
            usage(1, 100, 0, true),
            usage(2, 300, 0, true),
            usage(3, 900, 0, false),
            usage(4, 50, 640, true));

    assertThat(memory.roomBytes()).isEqualTo((2_048 - 640 - 300) * MIB);
    assertThat(memory.limitBytes()).isEqualTo((2_048 - 100 - 300) * MIB);
    assertThat(memory.claimedBesides(Set.of())).isEqualTo(640 * MIB);
  }

  @Test
  void theChildrenOfOtherContainersClaimOnlyTheMemoryOfTheMachine() {
    ChildMemory memory = memory(2_048, true, 1_000, usage(4, 40, 640, false));

    assertThat(memory.roomBytes()).isEqualTo(400 * MIB);
    assertThat(memory.children()).isEmpty();
  }

  @Test
  void theChildrenOfAMachineShareItsFreeMemoryInTheOrderOfTheirAge() {
    ChildMemory memory =
        memory(8_192, false, 1_000, usage(9, 100, 640, true), usage(4, 20, 192, true));

    assertThat(memory.roomBytes()).isEqualTo(1_120 * MIB);
    assertThat(memory.isLimited()).isFalse();
    assertThat(memory.claimedUpTo(9)).isEqualTo(640 * MIB);
    assertThat(memory.claimedUpTo(4)).isEqualTo(832 * MIB);
    assertThat(memory.claimedBesides(Set.of(9L))).isEqualTo(192 * MIB);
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
