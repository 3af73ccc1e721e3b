package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the wait of a client for entities that another program has started. */
@Tag("pure")
final class WorkerStarterTest {

  private static final EntitySettings SETTINGS =
      EntitySettings.DEFAULT.withShards(ShardSettings.DEFAULT.withSpace(new HashSpace(6, 1)));

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);

  private void openOnWorkers() {
    for (int worker = 1; worker <= 3; worker++) {
      var _ = Entities.open(cluster.node(worker).services(), SETTINGS);
    }
    cluster.advance(Duration.ofSeconds(15));
  }

  private CompletableFuture<Void> awaitOnNewClient() {
    KernelServices client = cluster.addClient().services();
    RaftShards shards =
        RaftShards.openNamed(
            client,
            "entities",
            SETTINGS.shards(),
            () -> {
              throw new AssertionError("a client has no replicas");
            },
            StoreOperation.VERSION);
    var catalog = new EntityCatalog(shards, client.scheduler()::execute);
    return new WorkerStarter(client, SETTINGS, new InMemoryTypes(client, shards), catalog)
        .awaitStartByOthers()
        .toCompletableFuture();
  }

  @Test
  void clientWaitsBeyondItsTimeoutForShardsThatAreBeingCreated() {
    CompletableFuture<Void> started = awaitOnNewClient();
    cluster.advance(SETTINGS.shards().timeout().multipliedBy(2));
    assertThat(started).isNotDone();

    openOnWorkers();
    assertThat(started).isCompleted();
  }

  @Test
  void clientDoesNotWaitForOneUnavailableShard() {
    openOnWorkers();
    cluster.node(3).kill();
    CompletableFuture<Void> started = awaitOnNewClient();
    cluster.advance(Duration.ofSeconds(3));

    assertThat(started).isCompleted();
  }
}
