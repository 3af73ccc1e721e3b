package io.cusinart.state.replica;

import io.cusinart.core.services.Scheduler;
import io.cusinart.state.crdt.Bucket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The saved buckets of one worker, across its runs. Each bucket takes some time, so that a kill may
 * leave any part of a round. Not thread-safe.
 */
final class SimulatedSavedBuckets {

  private final Map<BucketId, Bucket> content = new LinkedHashMap<>();

  /** Begins a run, whose timers end with it. */
  SavedBuckets open(
      Scheduler scheduler, Supplier<Duration> delays, BiConsumer<BucketId, Bucket> found) {
    content.forEach((id, bucket) -> found.accept(id, BucketWire.read(BucketWire.write(bucket))));
    return new Run(scheduler, delays);
  }

  private final class Run implements SavedBuckets {
    private final Scheduler scheduler;
    private final Supplier<Duration> delays;
    private final Map<BucketId, Bucket> pending = new LinkedHashMap<>();

    Run(Scheduler scheduler, Supplier<Duration> delays) {
      this.scheduler = scheduler;
      this.delays = delays;
    }

    @Override
    public CompletionStage<Optional<String>> save(Map<BucketId, Bucket> buckets) {
      pending.putAll(buckets);
      return CompletableFuture.allOf(
              buckets.keySet().stream().map(this::writeLater).toArray(CompletableFuture<?>[]::new))
          .thenApply(_ -> Optional.empty());
    }

    private CompletableFuture<Void> writeLater(BucketId id) {
      var written = new CompletableFuture<Void>();
      var _ =
          scheduler.after(
              delays.get(),
              () -> {
                Optional.ofNullable(pending.remove(id)).ifPresent(each -> content.put(id, each));
                written.complete(null);
              });
      return written;
    }

    @Override
    public Optional<String> findObstacle() {
      return Optional.empty();
    }

    @Override
    public void close() {
      content.putAll(pending);
      pending.clear();
    }
  }
}
