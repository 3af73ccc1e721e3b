package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that leases outlast the changes of leader that no fault has caused. */
@Tag("pure")
final class DueHandoverTest {

  private static final int ENTITIES = 20;
  private static final ShardSettings SHARDS = ShardSettings.DEFAULT.withSpace(new HashSpace(4, 3));

  enum Event {
    BALANCING,
    DRAIN,
    SIGTERM
  }

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private final List<RaftShards> workers = cluster.nodes().stream().map(this::open).toList();
  private final SimulatedNode client = cluster.addClient();
  private final EntityCatalog catalog =
      new EntityCatalog(open(client), client.services().scheduler()::execute);

  private RaftShards open(SimulatedNode node) {
    KernelServices services = node.services();
    return RaftShards.openNamed(
        services,
        "entities",
        SHARDS,
        () -> EntityStoreTest.storeOf(services, EntitySettings.DEFAULT),
        StoreOperation.VERSION);
  }

  /** Starts a caller whose tasks never end, and returns the ids that it has been granted. */
  private List<String> startCaller(long holder, Duration interval) {
    var granted = new ArrayList<String>();
    for (int shard = 0; shard < catalog.shardCount(); shard++) {
      poll(shard, new HeldLeases("t", holder), interval, granted);
    }
    return granted;
  }

  private void poll(int shard, HeldLeases held, Duration interval, List<String> granted) {
    LeaseDue request = held.newRequest(ENTITIES);
    var _ =
        catalog
            .lease(shard, request)
            .thenAccept(reply -> {
              held.onReply(request);
              reply.entities().stream()
                  .filter(held::accept)
                  .forEach(each -> granted.add(each.id()));
              var _ =
                  client
                      .services()
                      .scheduler()
                      .after(interval, () -> poll(shard, held, interval, granted));
            });
  }

  private void makeDue(String id) {
    byte[] state = DueLeasesTest.stateDueAt(Instant.EPOCH);
    cluster.await(catalog.execute(new StoreCommand.Save("t/" + id, 0, state)));
  }

  private List<?> leaders() {
    return IntStream.range(0, catalog.shardCount()).mapToObj(workers.getLast()::leaderOf).toList();
  }

  @ParameterizedTest
  @EnumSource
  void noOtherCallerGetsAnEntityWhoseTaskRuns(Event event) {
    IntStream.range(0, ENTITIES).forEach(i -> makeDue("a" + i));
    List<String> first = startCaller(1, DuePoller.INTERVAL);
    cluster.advance(Duration.ofMillis(500));
    List<String> second = startCaller(2, Duration.ofMillis(100));
    List<?> before = leaders();

    switch (event) {
      case BALANCING -> IntStream.range(0, 2).forEach(_ -> open(cluster.addWorker()));
      case DRAIN -> {
        var _ = open(cluster.addWorker());
        cluster.node(1).drain();
      }
      case SIGTERM -> cluster.node(1).shutDown();
    }
    cluster.advance(Duration.ofSeconds(40));

    assertThat(leaders()).isNotEqualTo(before);
    assertThat(first).hasSize(ENTITIES);
    assertThat(second).isEmpty();

    IntStream.range(0, ENTITIES).forEach(i -> makeDue("b" + i));
    cluster.advance(Duration.ofSeconds(2));
    assertThat(first.size() + second.size()).isEqualTo(2 * ENTITIES);
  }
}
