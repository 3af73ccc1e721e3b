package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.support.retries.Backoff;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Fetches buckets from other nodes when a node starts, a limited number at a time, and retries
 * those that too few nodes have sent. Not thread-safe.
 *
 * <p>It first asks which buckets are empty or equal, as most are. Fetching all 2,048 from a
 * majority would cost a join of a large cluster tens of thousands of calls.
 */
final class StateTransfer {

  /** The consistency that is sufficient to serve reads. */
  static final Consistency MAJORITY = Consistency.majority(Duration.ofSeconds(2));

  /** The consistency that is required before missing writes may be treated as removed. */
  static final Consistency ALL = Consistency.all(Duration.ofSeconds(2));

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** When all workers are needed, one of them may be unavailable for days. */
  private static final Backoff BACKOFF = new Backoff(RETRY_DELAY, Duration.ofSeconds(64));

  private static final int MAX_IN_FLIGHT = 64;

  private final Replica replica;
  private final Consistency level;
  private final Consumer<BucketSlot> fetched;
  private final BooleanSupplier cancelled;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private Duration retryDelay = RETRY_DELAY;

  /**
   * Creates a transfer.
   *
   * @param level how many nodes must send each bucket
   * @param fetched receives each bucket that was fetched
   * @param cancelled tells whether the transfer is no longer needed
   */
  StateTransfer(
      Replica replica, Consistency level, Consumer<BucketSlot> fetched, BooleanSupplier cancelled) {
    this.replica = replica;
    this.level = level;
    this.fetched = fetched;
    this.cancelled = cancelled;
  }

  /** Fetches these buckets; completes when all were fetched or the transfer was cancelled. */
  CompletionStage<Void> start(List<BucketSlot> slots) {
    skipEmpty(slots);
    return done;
  }

  private void skipEmpty(List<BucketSlot> slots) {
    if (slots.isEmpty() || cancelled.getAsBoolean()) {
      done.complete(null);
      return;
    }
    var _ =
        replica
            .reader()
            .findUnchanged(level)
            .whenComplete((empty, failed) -> {
              if (failed == null) {
                fetchExcept(slots, empty);
              } else {
                retryLater(() -> skipEmpty(slots));
              }
            });
  }

  private void fetchExcept(List<BucketSlot> slots, BitSet empty) {
    Predicate<BucketSlot> isEmpty = each -> empty.get(each.id().ordinal());
    List<BucketSlot> skipped = slots.stream().filter(isEmpty).toList();
    // Waits until the disk was read, for the same reason as a fetch.
    var _ =
        BucketSlot.allLoaded(skipped)
            .thenRun(() -> {
              skipped.forEach(fetched);
              fetchNext(slots.stream().filter(isEmpty.negate()).toList());
            });
  }

  private void retryLater(Runnable step) {
    Duration delay = retryDelay;
    if (level.equals(ALL)) {
      retryDelay = BACKOFF.next(delay);
    }
    var _ = replica.scheduler().after(delay, step);
  }

  private void fetchNext(List<BucketSlot> left) {
    if (left.isEmpty() || cancelled.getAsBoolean()) {
      done.complete(null);
      return;
    }
    List<BucketSlot> now = left.subList(0, Math.min(MAX_IN_FLIGHT, left.size()));
    List<CompletableFuture<Boolean>> fetches = now.stream().map(this::fetch).toList();
    var _ =
        CompletableFuture.allOf(fetches.toArray(CompletableFuture[]::new))
            .thenRun(() -> {
              if (fetches.stream().allMatch(CompletableFuture::resultNow)) {
                fetchNext(left.subList(now.size(), left.size()));
              } else {
                retryLater(() -> fetchNext(left));
              }
            });
  }

  /** Fetches a bucket ahead of the others. */
  void fetchNow(BucketSlot slot) {
    var _ = fetch(slot);
  }

  private CompletableFuture<Boolean> fetch(BucketSlot slot) {
    return replica
        .reader()
        .fetch(slot, level)
        // Waits until the disk was read, because writes that are only on the disk would otherwise
        // count as removed.
        .thenCompose(_ -> replica.store(slot))
        .handle((_, failed) -> {
          if (failed == null) {
            fetched.accept(slot);
          }
          return failed == null;
        })
        .toCompletableFuture();
  }
}
