package io.cusinart.state.replica;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.state.journal.JournalMetrics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.ddata.ReplicatorSettings;

/**
 * Starts the store of a real node, which is Pekko's replicator below a {@link StateSynchronizer}.
 * Immutable.
 */
record ReplicatorStoreFactory(
    Replica replica, KernelServices node, StateSettings settings, Optional<Path> folder)
    implements BucketStore.Factory {
  private static final String WORKERS = "cusinart-worker";
  private static final String REPLICATOR = "pekko.cluster.distributed-data";

  private record ActorStore(ActorRef<StateSynchronizer.Command> actor) implements BucketStore {
    @Override
    public void write(BucketSlot slot) {
      actor.tell(new StateSynchronizer.Propagate(slot));
    }

    @Override
    public void close() {
      actor.tell(StateSynchronizer.Stop.INSTANCE);
    }
  }

  @Override
  public BucketStore start(Set<CompletableFuture<Void>> pending, BooleanSupplier mayGossip) {
    var actors = ActorAccess.of(node).actors();
    JournalMetrics journal = JournalMetrics.of(actors);
    journal.reportTo(node.metrics());
    replica.setDiskRejection(() -> findDiskRejection(journal));
    var parameters =
        new StateSynchronizer.Parameters(
            replica,
            replicatorSettings(actors.settings().config().getConfig(REPLICATOR)),
            pending,
            mayGossip);
    return new ActorStore(
        actors.systemActorOf(
            StateSynchronizer.create(parameters), StateSynchronizer.NAME, Props.empty()));
  }

  /** Clients and tasks turn to another worker after this failure. */
  private Optional<RuntimeException> findDiskRejection(JournalMetrics journal) {
    return journal
        .findRefusal(() -> !node.membership().now().trustedOthers().isEmpty())
        .map(why ->
            new RuntimeFailure.Unavailable(
                "node %s cannot store durable state, and nothing was changed: %s"
                    .formatted(node.membership().now().self().id(), why),
                Duration.ofSeconds(1)));
  }

  private ReplicatorSettings replicatorSettings(Config pekkoConfig) {
    Map<String, Object> durability =
        settings.store().isEmpty()
            ? Map.of("durable.keys", Set.of())
            : Map.of(
                "durable.keys", Set.of(BucketId.DURABLE_PREFIX + "*"),
                "durable.store-actor-class", settings.store(),
                "durable.folder", folder.map(Path::toString).orElse(""));
    return ReplicatorSettings.apply(
        ConfigFactory.parseMap(
                Map.of(
                    "role",
                    WORKERS,
                    "gossip-interval",
                    settings.gossipInterval(),
                    "notify-subscribers-interval",
                    "200ms",
                    "max-delta-elements",
                    2 * BucketId.COUNT,
                    "delta-crdt.enabled",
                    true,
                    "log-data-size-exceeding",
                    "off"))
            .withFallback(ConfigFactory.parseMap(durability))
            .withFallback(pekkoConfig));
  }
}
