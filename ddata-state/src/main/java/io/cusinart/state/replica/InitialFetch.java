package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.services.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Fills the replica of a starting worker, and opens its buckets. Thread-safe.
 *
 * <p>It first repairs the replica from each trusted worker, which transfers every write once. The
 * read from a majority then finds few differences.
 */
final class InitialFetch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** The time without a new bucket after which the majority is asked anyway. */
  private static final Duration REPAIR_TIMEOUT = Duration.ofSeconds(1);

  /** The time without a new bucket after which the node serves the state that it has. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

  private final Replica replica;
  private final Membership membership;
  private final Supplier<Optional<ChangeExchange>> exchange;
  private final CompletableFuture<Void> repaired = new CompletableFuture<>();
  private final CompletableFuture<Void> stalled = new CompletableFuture<>();
  private final CompletableFuture<Void> learned = new CompletableFuture<>();
  private volatile boolean fetched;

  InitialFetch(
      Replica replica, Membership membership, Supplier<Optional<ChangeExchange>> exchange) {
    this.replica = replica;
    this.membership = membership;
    this.exchange = exchange;
  }

  /** Completes when the replica has the state that a majority had at the start. */
  CompletionStage<Void> learned() {
    return learned.minimalCompletionStage();
  }

  /**
   * Returns whether the replica has the state of all trusted workers. A majority would not do for
   * readiness: it may consist of new workers, or wait for this one to become ready.
   */
  boolean isDone() {
    return fetched;
  }

  /** Returns whether the replica may still lack writes that a majority has confirmed. */
  boolean isStarting() {
    return !fetched && !learned.isDone();
  }

  /** Completes when the disk was read, and no more buckets arrive. */
  CompletionStage<Void> transferred() {
    return repaired.minimalCompletionStage();
  }

  void start(ChangeExchange first, Consistency enough) {
    var all = new StateTransfer(replica, enough, replica::open, replica::isClosed);
    replica.opening().setPriorityFetcher(all::fetchNow);
    var _ = repaired.thenCompose(_ -> all.start(replica.slots())).thenRun(() -> onLearned(enough));
    var _ = stalled.thenRun(() -> replica.slots().forEach(replica::open));
    // Reads the disk first, so that only the changes since the last run are transferred.
    var _ =
        BucketSlot.allLoaded(replica.slots())
            .thenRun(() -> {
              if (replica.slots().stream()
                  .anyMatch(each -> each.id().durable() && !each.isEmpty())) {
                replica.log().addGap();
              }
              var _ =
                  first
                      .repairAll()
                      .thenRun(this::checkFetched)
                      .thenRun(() -> repaired.complete(null));
              poll(0, replica.scheduler().nanoTime());
            });
  }

  private void onLearned(Consistency enough) {
    checkFetched();
    learned.complete(null);
    // Without a configured size it is unknown whether all workers have replied.
    if (enough.equals(StateTransfer.MAJORITY)) {
      var _ =
          new StateTransfer(
                  replica, StateTransfer.ALL, replica::adoptEarlierRuns, replica::isClosed)
              .start(replica.slotsOfEarlierRuns())
              .thenRun(this::foldCounts);
    }
  }

  /** A short run would end before the next sweep. */
  private void foldCounts() {
    replica.executor().execute(replica.retired()::fold);
  }

  private void poll(long heard, long heardNanos) {
    checkFetched();
    long replies = exchange.get().map(ChangeExchange::replies).orElse(0L);
    long now = replica.scheduler().nanoTime();
    long latest = replies == heard || fetched ? heardNanos : now;
    if (now - latest >= REPAIR_TIMEOUT.toNanos()) {
      repaired.complete(null);
    }
    if (now - latest >= START_TIMEOUT.toNanos()) {
      stalled.complete(null);
    }
    if (!replica.isClosed() && !(fetched && (learned.isDone() || stalled.isDone()))) {
      var _ = replica.scheduler().after(POLL_INTERVAL, () -> poll(replies, latest));
    }
  }

  private void checkFetched() {
    exchange
        .get()
        .filter(_ -> !fetched)
        .map(ChangeExchange::trusted)
        .ifPresent(links -> {
          List<ReplicaRepair> missing =
              links.stream().map(ReplicaLink::repair).filter(each -> !each.hasFetched()).toList();
          missing.stream()
              .map(ReplicaRepair::loop)
              .filter(RetryLoop::isIdle)
              .forEach(RetryLoop::wake);
          if (links.isEmpty() ? membership.now().others().isEmpty() : missing.isEmpty()) {
            fetched = true;
          }
        });
  }
}
