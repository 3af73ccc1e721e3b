package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.testkit.services.SimulatedNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the placement of replicas on nodes whose memory budget is short. */
@Tag("cluster")
final class SimulatedMemoryTest {

  private static final int MIB = 1 << 20;

  private final SimulatedShards shards = new SimulatedShards(1, 45, SimulatedShards.SETTINGS);

  /** Adds a node whose budget is 110 MiB to two shards of this size. */
  private NodeMemory addSmallNodeTo(int shardBytes) {
    shards.pad(1, 0, shardBytes);
    shards.pad(1, 1, shardBytes);
    SimulatedNode small = shards.add();
    small.setMaxHeapBytes(200 * MIB);
    return NodeMemory.of(small.services());
  }

  @Test
  void dataOfOtherServicesCountsWhenANodeTakesReplicas() {
    var _ = addSmallNodeTo(4 * MIB).track("other", () -> List.of(104L * MIB));
    shards.advanceSeconds(10);

    assertThat(shards.holdersSeenBy(1))
        .containsExactly(List.of("node-1", "node-2"), List.of("node-1"));
  }

  @Test
  void nodeThatCannotHoldAllShardsLeavesRoomForThoseThatItTakes() {
    NodeMemory memory = addSmallNodeTo(8 * MIB);
    memory.declareLimit("shards", () -> 0, 0.55);
    var _ = memory.track("other", () -> List.of(96L * MIB));
    shards.advanceSeconds(10);

    assertThat(shards.holdersSeenBy(1)).containsOnly(List.of("node-1"));
  }
}
