package io.cusinart.sharding.entity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the queries and log entries that operations on stored entities need. */
@Tag("pure")
final class EntityCostsTest {

  private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
  private final KernelServices node = cluster.node(1).services();
  private final List<EntityStore> stores =
      Stream.generate(() -> EntityStoreTest.storeOf(node, EntitySettings.DEFAULT))
          .limit(4)
          .toList();
  private final LocalShards shards = new LocalShards();
  private final EntityCatalog catalog = new EntityCatalog(shards, Runnable::run);
  private final List<Integer> queried = new ArrayList<>();
  private int logEntries;

  /** The real state machines, without replication. */
  private final class LocalShards implements ReplicatedShards {

    @Override
    public int count() {
      return stores.size();
    }

    @Override
    public int shardOf(byte[] key) {
      return Math.floorMod(new String(key, UTF_8).hashCode(), count());
    }

    @Override
    public CompletionStage<byte[]> execute(int shard, byte[] command) {
      var reply = new CompletableFuture<byte[]>();
      EntityStore store = stores.get(shard);
      store.execute(
          command,
          entry -> {
            logEntries++;
            reply.complete(store.apply(entry, 0));
            return reply;
          });
      return reply;
    }

    @Override
    public CompletionStage<byte[]> query(int shard, byte[] query) {
      queried.add(shard);
      return stores.get(shard).queryAsync(query, 0);
    }

    @Override
    public void close() {}
  }

  @Test
  @Tag("slow")
  void hundredDueAmong300000AreFoundWithOneQueryToEachShard() {
    byte[] due = DueLeasesTest.stateDueAt(Instant.EPOCH);
    byte[] later = DueLeasesTest.stateDueAt(Instant.MAX);
    for (int i = 0; i < 300_000; i++) {
      var save = new StoreCommand.Save("cart/" + i, 0, i % 3_000 == 0 ? due : later);
      stores.get(EntityCatalog.shardOf(shards, save.key())).apply(save.encode(), 0);
    }

    assertThat(cluster.await(catalog.due("cart", null, 1_000)))
        .hasSize(100)
        .allMatch(each -> Integer.parseInt(each.id()) % 3_000 == 0);
    assertThat(queried).containsExactly(0, 1, 2, 3);
  }

  @Test
  void leaderThatLacksTheTypeLogsOnlyTheFirstRequest() {
    EntityType<String, String> alarms = declareOnNewCaller();
    IntStream.range(0, 10).forEach(i -> cluster.await(alarms.ask("a" + i % 3, "")));

    assertThat(logEntries).isEqualTo(11);
    assertThat(queried).hasSize(10);
  }

  @Test
  void concurrentCommandsOfOneProgramDoNotConflict() {
    EntityType<String, String> alarms = declareOnNewCaller();
    Stream.generate(() -> alarms.ask("a", "")).limit(10).toList().forEach(cluster::await);

    assertThat(logEntries).as("a declined request, and a save for each command").isEqualTo(11);
  }

  private EntityType<String, String> declareOnNewCaller() {
    var definition =
        new EntityDefinition<>(
            "alarm",
            DueEntitiesTest.Alarm.initial(),
            Migration.NONE,
            node,
            new SlowCommands(node.scheduler()));
    var client =
        new EntityClient(
            "alarm",
            node.scheduler(),
            Duration.ofSeconds(10),
            () -> CompletableFuture.completedStage(null));
    return new StoredEntities<>(definition, catalog, client, Duration.ofHours(1));
  }
}
