package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which buckets a call needs while the node starts, has them fetched first, and holds the
 * call until they are open. Thread-safe.
 */
final class BucketOpening {
  /** Maximum number of calls that may wait while the node starts. */
  private static final int MAX_HELD_CALLS = 10_000;

  /** Maximum time that a call waits while the node starts. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private final Replica replica;
  private final StartGate gate;
  private final CompletableFuture<Void> allOpened;

  /** Fetches a bucket ahead of others because a caller waits for it. */
  private volatile Consumer<BucketSlot> priorityFetcher = _ -> {};

  BucketOpening(Replica replica) {
    this.replica = replica;
    this.gate = new StartGate(replica.scheduler(), MAX_HELD_CALLS, START_TIMEOUT);
    this.allOpened =
        CompletableFuture.allOf(
            replica.slots().stream().map(BucketSlot::opened).toArray(CompletableFuture<?>[]::new));
    var _ = allOpened.thenRun(gate::allKnown);
  }

  void setPriorityFetcher(Consumer<BucketSlot> next) {
    priorityFetcher = next;
  }

  /** Completes when the buckets of a name are open. A spread collection needs all buckets. */
  CompletableFuture<Void> opened(String name) {
    BucketSlot memory = replica.slotOf(name, false);
    BucketSlot disk = replica.slot(BucketId.of(name, true).ordinal()).orElse(memory);
    SpreadIndex spread = replica.spread();
    Stream.of(memory, disk).distinct().filter(BucketSlot::markWanted).forEach(priorityFetcher);
    return CompletableFuture.allOf(memory.opened(), disk.opened())
        .thenCompose(_ ->
            spread.hasHome(memory.id().ordinal()) || spread.hasHome(disk.id().ordinal())
                ? allOpened
                : CompletableFuture.completedFuture(null));
  }

  <R> CompletionStage<R> whenOpened(String name, Supplier<CompletionStage<R>> call) {
    return gate.isOpen()
        ? call.get()
        : gate.callWhenKnown(BucketId.of(name, false).index(), opened(name), call);
  }

  void await(String name) {
    if (!gate.isOpen()) {
      gate.await(BucketId.of(name, false).index(), opened(name));
    }
  }

  void awaitAll() {
    if (!gate.isOpen()) {
      gate.awaitAll(allOpened);
    }
  }

  void awaitHeldCalls(Duration patience) {
    gate.awaitHeldCalls(patience);
  }

  /** Rejects all held and future calls. */
  void close(RuntimeFailure why) {
    gate.close(why);
  }

  boolean isCrowded() {
    return gate.isCrowded();
  }

  boolean isClosed() {
    return gate.isClosed();
  }
}
