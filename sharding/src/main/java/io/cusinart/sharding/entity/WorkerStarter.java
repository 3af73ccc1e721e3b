package io.cusinart.sharding.entity;

import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.ShardSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts the entities on the workers when a client first uses them. If a worker has already opened
 * them, the application may do so on each, with other settings, and nothing is started.
 * Thread-safe.
 */
final class WorkerStarter {

  /** On a busy machine, creating the shards takes longer than one timeout. */
  private static final int MAX_TIMEOUTS = 5;

  private final KernelServices node;
  private final EntitySettings settings;
  private final InMemoryTypes workers;
  private final EntityCatalog catalog;
  private final AtomicBoolean requested = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  WorkerStarter(
      KernelServices node, EntitySettings settings, InMemoryTypes workers, EntityCatalog catalog) {
    this.node = node;
    this.settings = settings;
    this.workers = workers;
    this.catalog = catalog;
  }

  /**
   * Returns a stage that completes normally when the start has ended in any way, or is needless.
   */
  CompletionStage<Void> startOnce() {
    if (!requested.getAndSet(true)) {
      var _ = startIfNeeded().whenComplete((_, _) -> ended.complete(null));
    }
    return ended;
  }

  private CompletionStage<Void> startIfNeeded() {
    boolean isRealClient = node instanceof ActorAccess && !workers.isWorker();
    return isRealClient && hasDefaultSettings()
        ? workers
            .isOpenOnAnyWorker()
            .thenComposeAsync(
                open -> open ? awaitStartByOthers() : start(), node.scheduler()::execute)
        : CompletableFuture.completedStage(null);
  }

  /** Tests if the workers would have this node's settings, of which the timeout is its own. */
  private boolean hasDefaultSettings() {
    ShardSettings shards = ShardSettings.DEFAULT.withTimeout(settings.shards().timeout());
    return settings.equals(EntitySettings.DEFAULT.withShards(shards));
  }

  private CompletionStage<Void> start() {
    // Asking for an open service announces it. A closed one must not be opened again.
    var _ = node.findService(Entities.class).map(_ -> node.service(Entities.class));
    return awaitLeaders(MAX_TIMEOUTS);
  }

  /**
   * Waits for shards that another program may have started just now. Once they serve, one that is
   * unavailable must not hold up the commands to the others.
   */
  CompletionStage<Void> awaitStartByOthers() {
    return catalog
        .isAnyShardAvailable()
        .thenCompose(any -> awaitLeaders(any ? 0 : MAX_TIMEOUTS - 1));
  }

  private CompletionStage<Void> awaitLeaders(int attempts) {
    return attempts == 0 || node.membership().now().trustedOthers().isEmpty()
        ? CompletableFuture.completedStage(null)
        : catalog.count().thenRun(() -> {}).exceptionallyCompose(_ -> awaitLeaders(attempts - 1));
  }
}
