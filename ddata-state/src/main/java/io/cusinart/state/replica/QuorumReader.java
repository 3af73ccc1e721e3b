package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.services.PeerClient;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Merges buckets from as many nodes as a consistency requires, within its deadline. Immutable. */
record QuorumReader(ChangePropagator propagator, ReplicaDeadlines deadlines, Executor executor) {

  CompletionStage<Void> fetch(BucketSlot slot, Consistency level) {
    return withDeadline(level, done -> propagator.fetch(slot, level, done));
  }

  /** Finds the ordinals of the buckets that a {@link #fetch} would leave unchanged. */
  CompletionStage<BitSet> findUnchanged(Consistency level) {
    return propagator
        .rejection(level)
        .<CompletionStage<BitSet>>map(CompletableFuture::failedStage)
        .orElseGet(() -> propagator.findUnchanged(level));
  }

  /** Finds the indexes of the other buckets. Never completes on an event loop or a timer. */
  CompletionStage<List<Integer>> findDiffering(boolean onDisk, Consistency level) {
    CompletionStage<BitSet> unchanged =
        CompletableFuture.completedFuture(level).thenComposeAsync(this::findUnchanged, executor);
    return deadlines
        .within(ConsistencyTimeouts.timeoutOf(level), unchanged)
        .whenCompleteAsync((_, _) -> {}, executor)
        .thenApply(same ->
            IntStream.range(0, BucketId.COUNT)
                .filter(i -> !same.get(new BucketId(onDisk, i).ordinal()))
                .boxed()
                .toList());
  }

  /** Fetches those of these buckets that differ. */
  CompletionStage<Void> fetchAll(List<BucketSlot> slots, Consistency level) {
    return withDeadline(
        level,
        done -> {
          // Computing the digests of a large state takes too long for the caller's thread.
          var _ =
              CompletableFuture.completedStage(level)
                  .thenComposeAsync(propagator::findUnchanged, executor)
                  .exceptionally(failed -> {
                    throw ConsistencyTimeouts.unavailable(
                        level, String.valueOf(PeerClient.causeOf(failed).getMessage()));
                  })
                  .thenCompose(unchanged -> fetchExcept(slots, unchanged, level))
                  .handle((_, failed) ->
                      failed == null
                          ? done.complete(null)
                          : done.completeExceptionally(PeerClient.causeOf(failed)));
        });
  }

  private CompletionStage<Void> fetchExcept(
      List<BucketSlot> slots, BitSet unchanged, Consistency level) {
    return CompletableFuture.allOf(
        slots.stream()
            .filter(each -> !unchanged.get(each.id().ordinal()))
            .map(each -> fetch(each, level).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletionStage<Void> withDeadline(
      Consistency level, Consumer<CompletableFuture<Void>> read) {
    if (level instanceof Consistency.Local) {
      return CompletableFuture.completedStage(null);
    }
    return propagator
        .rejection(level)
        .<CompletionStage<Void>>map(CompletableFuture::failedStage)
        .orElseGet(() -> {
          CompletableFuture<Void> done = deadlines.newResult(level);
          read.accept(done);
          return ConsistencyTimeouts.onTimeout(
              done, () -> ConsistencyTimeouts.unavailable(level, "too few replies in time"));
        });
  }
}
