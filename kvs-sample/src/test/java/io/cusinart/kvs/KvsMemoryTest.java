package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.node.memory.MemoryMonitor;
import io.cusinart.core.node.memory.MemoryReport;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MemoryBudget;
import io.cusinart.core.services.Registration;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.StoreClient;
import io.cusinart.kvs.store.StoreStateMachine;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store beside other data, on three simulated nodes of which the last has a small heap. */
@Tag("cluster")
final class KvsMemoryTest {

  private static final long MIB = 1 << 20;
  private static final Bytes VALUE = Bytes.of(new byte[100_000]);

  private final SimulatedCluster cluster = new SimulatedCluster(3, 45);
  private final SimulatedNode small = cluster.node(3);
  private final List<KvsClient> clients = new ArrayList<>();

  KvsMemoryTest() {
    small.setMaxHeapBytes(56 * MIB); // The budget is 14 MiB.
    cluster.nodes().forEach(each -> clients.add(open(each)));
    cluster.advance(Duration.ofSeconds(5));
  }

  private KvsClient open(SimulatedNode simulated) {
    KernelServices node = simulated.services();
    MemoryMonitor.start(node);
    var gauges = new ReplicaGauges(StoreDescription.allowanceOn(node));
    var shards =
        RaftShards.open(
            node,
            KvsServer.NAME,
            ShardSettings.DEFAULT.withSpace(new HashSpace(1, 3)),
            () -> gauges.newStateMachine(node.scheduler()::currentTimeMillis),
            StoreStateMachine.VERSION);
    var store =
        new StoreClient(
            shards,
            new StoreBatch.Limits(MIB, 1_000 * MIB),
            node.scheduler(),
            Duration.ofSeconds(20),
            Runnable::run,
            StoreDescription.allowanceOn(node));
    return new KvsClient(store, 100);
  }

  private Registration storeOnSmallNode(long bytes) {
    return settled(() -> NodeMemory.of(small.services()).track("other", () -> List.of(bytes)));
  }

  private <T> T settled(Supplier<T> change) {
    T result = change.get();
    cluster.advance(Duration.ofSeconds(1));
    return result;
  }

  private void put(int key) {
    cluster.await(
        clients.getFirst().put(Bytes.of("k" + key), VALUE, Condition.NONE, Lifetime.KEPT));
  }

  @Test
  void smallestReplicaWarnsAndRefusesWritesButNotReadsOrDeletes() {
    Registration other = storeOnSmallNode(13 * MIB);
    for (int key = 0; key < 10; key++) {
      put(key);
    }

    assertThatThrownBy(() -> put(10)).hasMessageContaining("the memory budget of node node-3");
    cluster.advance(Duration.ofSeconds(1));
    assertThat(small.healthIssues().stream().map(HealthIssue::text))
        .anyMatch(each -> each.contains("13 of this node's 14 MiB (kvs 0, other 13)"));
    assertThat(cluster.nodes().stream().map(KvsMemoryTest::storedBytesOn).distinct()).hasSize(1);
    KvsClient client = clients.get(1);
    assertThat(cluster.await(client.run(new Operation.Get(Bytes.of("k0"), true))).done()).isTrue();
    var delete = new Operation.Delete(Bytes.of("k0"), Condition.NONE, false);
    assertThat(cluster.await(client.run(delete)).done()).isTrue();
    put(10);

    other.close();
    cluster.advance(Duration.ofSeconds(1));
    put(11);
  }

  private static long storedBytesOn(SimulatedNode node) {
    return NodeMemory.of(node.services()).report().usageOf("kvs").orElseThrow().storedBytes();
  }

  @Test
  void buffersAndStoredDataTakeMemoryFromEachOther() {
    MemoryBudget budget = NodeMemory.of(small.services()).budget();
    assertThat(budget.buffers("log").tryReserve(14 * MIB)).isTrue();
    cluster.advance(Duration.ofSeconds(1));
    assertThat(clients.getFirst().store().maxMemoryBytes()).isEqualTo(7 * MIB);

    var _ = storeOnSmallNode(14 * MIB);
    assertThat(budget.buffers("log").limitBytes()).isEqualTo(7 * MIB);
  }

  @Test
  void nodeThatHasStoppedNoLongerLimitsTheStore() {
    var _ = storeOnSmallNode(13 * MIB);
    cluster.advance(Duration.ofSeconds(40));
    assertThat(clients.getFirst().store().maxMemoryBytes()).isLessThan(2 * MIB);

    small.kill();
    cluster.advance(Duration.ofSeconds(40));
    assertThat(clients.getFirst().store().maxMemoryBytes()).isGreaterThan(14 * MIB);
  }

  @Test
  void anyNodeListsTheMemoryOfAll() {
    assertThat(cluster.await(cluster.node(1).command(MemoryReport.SERVICE, "list", "{}")))
        .contains("\"node\":\"node-2\"", "\"node\":\"node-3\",\"limitBytes\":" + 14 * MIB);
  }
}
