package io.cusinart.state.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.testkit.internal.LoopDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Flag;
import org.apache.pekko.cluster.ddata.FlagKey;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.PNCounter;
import org.apache.pekko.cluster.ddata.PNCounterKey;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the journal as the store of Pekko's replicator, on a real disk. */
@Timeout(60)
@Tag("slow")
final class JournalStoreTest {

  private static final Key<PNCounter> COUNTER = PNCounterKey.create("counter");
  private static final Key<Flag> FLAG = FlagKey.create("flag of 600 letters " + "x".repeat(600));
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  @TempDir private Path folder;

  private ActorSystem start() {
    Config config =
        ConfigFactory.parseMap(
                Map.of(
                    "pekko.actor.provider",
                    "cluster",
                    "pekko.loglevel",
                    "OFF",
                    "pekko.stdout-loglevel",
                    "OFF",
                    "pekko.remote.artery.canonical.hostname",
                    "127.0.0.1",
                    "pekko.remote.artery.canonical.port",
                    0,
                    "pekko.cluster.roles",
                    java.util.List.of("cusinart-name-a"),
                    "pekko.cluster.distributed-data.durable.keys",
                    java.util.List.of("*"),
                    "pekko.cluster.distributed-data.durable.folder",
                    folder.toString(),
                    "pekko.cluster.distributed-data.durable.store-actor-class",
                    JournalStore.class.getName()))
            .withFallback(ConfigFactory.load());
    ActorSystem system = ActorSystem.create("c", config);
    Cluster cluster = Cluster.get(system);
    cluster.join(cluster.selfAddress());
    return system;
  }

  private static void stop(ActorSystem system) throws Exception {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static Object ask(ActorSystem system, Object request) throws Exception {
    ActorRef replicator = DistributedData.get(system).replicator();
    return Patterns.ask(replicator, request, PATIENCE).toCompletableFuture().get();
  }

  private static <T extends ReplicatedData> Object update(
      ActorSystem system, Key<T> key, T initial, Function<T, T> change) throws Exception {
    return ask(system, new Replicator.Update<>(key, initial, Replicator.writeLocal(), change));
  }

  private static Object increment(ActorSystem system) throws Exception {
    var node = DistributedData.get(system).selfUniqueAddress();
    return update(system, COUNTER, PNCounter.create(), counter -> counter.increment(node, 1));
  }

  private static <T extends ReplicatedData> Optional<T> get(ActorSystem system, Key<T> key)
      throws Exception {
    Object response = ask(system, new Replicator.Get<>(key, Replicator.readLocal()));
    return response instanceof Replicator.GetSuccess<?> found
        ? Optional.of(dataOf(found, key))
        : Optional.empty();
  }

  @SuppressWarnings("unchecked") // The response has the key of the request.
  private static <T extends ReplicatedData> T dataOf(Replicator.GetSuccess<?> found, Key<T> key) {
    return ((Replicator.GetSuccess<T>) found).get(key);
  }

  /** Turns red when the values are not loaded at a start. */
  @Test
  void durableDataOfTheReplicatorSurvivesRestartsOnOtherPorts() throws Exception {
    for (int run = 0; run < 3; run++) {
      ActorSystem system = start();
      assertThat(get(system, COUNTER).map(each -> each.getValue().intValue()).orElse(0))
          .isEqualTo(100 * run);
      for (int i = 0; i < 100; i++) {
        assertThat(increment(system)).isInstanceOf(Replicator.UpdateSuccess.class);
      }
      assertThat(update(system, FLAG, Flag.create(), Flag::switchOn))
          .isInstanceOf(Replicator.UpdateSuccess.class);
      stop(system);
    }
    ActorSystem system = start();
    assertThat(get(system, FLAG)).hasValueSatisfying(flag -> assertThat(flag.enabled()).isTrue());
    stop(system);
  }

  @Test
  @Tag("long")
  @EnabledOnOs(OS.LINUX)
  void nodeStaysWhileItsFileSystemIsReadOnly(@TempDir Path room) throws Exception {
    ActorSystem system;
    try (var disk = LoopDisk.mount(room.resolve("image"), folder)) {
      system = start();
      assertThat(increment(system)).isInstanceOf(Replicator.UpdateSuccess.class);
      disk.turnReadOnly();
      for (int i = 0; i < 100; i++) {
        assertThat(increment(system)).isInstanceOf(Replicator.StoreFailure.class);
      }
      assertThat(CoordinatedShutdown.get(system).getShutdownReason()).isEmpty();
    }
    // The mount point is writable again.
    system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    assertThat(CoordinatedShutdown.get(system).getShutdownReason())
        .contains(JournalStore.DiskFailed.INSTANCE);
  }

  /** Turns red when a node continues although it cannot store its state. */
  @Test
  void nodeThatCannotStoreItsStateLeavesTheCluster() throws Exception {
    Files.writeString(folder.resolve("journal"), "no folder");
    ActorSystem system = start();
    DistributedData.get(system);
    system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);

    assertThat(CoordinatedShutdown.get(system).getShutdownReason())
        .contains(JournalStore.DiskFailed.INSTANCE);
  }
}
