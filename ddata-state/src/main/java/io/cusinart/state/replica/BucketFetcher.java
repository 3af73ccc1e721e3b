package io.cusinart.state.replica;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Limits the number of whole buckets that are being fetched from other nodes, since each reply may
 * be large. Requests for the same bucket that wait their turn are merged into one. Thread-safe.
 */
final class BucketFetcher {

  static final int MAX_IN_FLIGHT = 64;

  private final Function<BatchKey, CompletionStage<Void>> fetcher;
  private final SequencedMap<BatchKey, CompletableFuture<Void>> waiting = new LinkedHashMap<>();
  private final Executor executor;
  private int inFlight;

  BucketFetcher(Executor executor, Function<BatchKey, CompletionStage<Void>> fetcher) {
    this.executor = executor;
    this.fetcher = fetcher;
  }

  /**
   * Fetches a bucket; completes when the replies were merged. The request is always sent after this
   * call, so that the replies are at least as recent.
   */
  CompletionStage<Void> fetch(BatchKey key) {
    CompletableFuture<Void> result = enqueue(key);
    startNext();
    return result;
  }

  private synchronized CompletableFuture<Void> enqueue(BatchKey key) {
    return waiting.computeIfAbsent(key, _ -> new CompletableFuture<>());
  }

  private void startNext() {
    takeNext()
        .ifPresent(next -> {
          CompletableFuture<Void> result = next.getValue();
          var _ =
              fetcher
                  .apply(next.getKey())
                  .whenComplete((_, failed) -> {
                    releaseSlot();
                    // Starts the next request on a new thread, because requests that fail
                    // immediately would otherwise lead to deep recursion.
                    executor.execute(this::startNext);
                    if (failed == null) {
                      result.complete(null);
                    } else {
                      result.completeExceptionally(failed);
                    }
                  });
        });
  }

  private synchronized Optional<Map.Entry<BatchKey, CompletableFuture<Void>>> takeNext() {
    if (inFlight == MAX_IN_FLIGHT || waiting.isEmpty()) {
      return Optional.empty();
    }
    inFlight++;
    return Optional.of(waiting.pollFirstEntry());
  }

  private synchronized void releaseSlot() {
    inFlight--;
  }
}
