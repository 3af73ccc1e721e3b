package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.entity.EntityMemory.Usage;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
final class EntityMemoryTest {

  private static final long MIB = 1 << 20;
  private static final Usage EMPTY = new Usage(0, 0);

  @Test
  void entitiesTakeOnlyWhatOtherServicesLeave() {
    var cluster = new SimulatedCluster(1, 1);
    cluster.node(1).setMaxHeapBytes(200 * MIB);
    var memory = new EntityMemory(cluster.node(1).services(), EntitySettings.DEFAULT);
    NodeMemory budget = NodeMemory.of(cluster.node(1).services());
    var _ = budget.track("entities", () -> Collections.nCopies(12, 0L));
    Registration store = budget.track("kvs", () -> List.of(98 * MIB));

    assertThat(memory.check("page/a", EMPTY, MIB)).isEmpty();
    assertThat(memory.issue()).isPresent();
    assertThat(memory.check("page/a", EMPTY, 2 * MIB).orElseThrow())
        .contains("the memory budget of node node-1 leaves");

    store.close();
    cluster.advance(Duration.ofSeconds(1));
    assertThat(memory.check("page/a", EMPTY, 2 * MIB)).isEmpty();
  }

  @Test
  void refusalNamesTheDataThatHasFilledTheShard() {
    var node = new SimulatedCluster(1, 1).node(1).services();
    var memory = new EntityMemory(node, EntitySettings.DEFAULT.withMaxMemoryBytes(12 * MIB));

    assertThat(memory.check("page/a", new Usage(MIB, 1_024), 1).orElseThrow())
        .contains("1,024 of its 1,024 KiB, of which idempotency keys take 1 KiB; delete entities");
    assertThat(memory.check("page/a", new Usage(MIB, MIB - 1_024), 1).orElseThrow())
        .contains("idempotency keys take 1,023 KiB", "keyRetention")
        .doesNotContain("delete");
  }
}
