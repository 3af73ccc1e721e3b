package io.cusinart.state.replica;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.journal.BackgroundJournal;
import io.cusinart.state.journal.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/**
 * Saves buckets in a journal of their own, each under its index, so that a durable write never
 * waits for them. Thread-safe.
 */
final class JournalledBuckets implements SavedBuckets {

  private static final String DIRECTORY = "saved";

  private final BackgroundJournal<Bucket> journal;

  private JournalledBuckets(BackgroundJournal<Bucket> journal) {
    this.journal = journal;
  }

  /**
   * Opens the journal below the directory of a node's state. Blocks.
   *
   * @throws RuntimeFailure.Invalid if it cannot be read
   */
  static SavedBuckets open(Path state, NodeId node, BiConsumer<BucketId, Bucket> found) {
    Path folder = state.resolve(DIRECTORY);
    try {
      return new JournalledBuckets(
          BackgroundJournal.open(
              folder,
              "node " + node,
              new BucketCodec(),
              (name, bucket) -> found.accept(new BucketId(false, Integer.parseInt(name)), bucket)));
    } catch (IOException failed) {
      var invalid =
          new RuntimeFailure.Invalid(
              "the saved state in %s cannot be opened: %s"
                  .formatted(folder, DiskFailure.of(failed, folder).text()));
      invalid.initCause(failed);
      throw invalid;
    }
  }

  @Override
  public CompletionStage<Optional<String>> save(Map<BucketId, Bucket> buckets) {
    var named = new HashMap<String, Bucket>();
    buckets.forEach((id, bucket) -> named.put(Integer.toString(id.index()), bucket));
    var done = new CompletableFuture<Optional<String>>();
    var left = new AtomicInteger(named.size());
    var refusal = new AtomicReference<Optional<String>>(Optional.empty());
    journal.store(
        named,
        outcome -> {
          outcome.ifPresent(_ -> refusal.set(outcome));
          if (left.decrementAndGet() == 0) {
            done.complete(refusal.get());
          }
        });
    return named.isEmpty() ? CompletableFuture.completedStage(Optional.empty()) : done;
  }

  @Override
  public Optional<String> findObstacle() {
    return journal.findObstacle();
  }

  @Override
  public void close() {
    journal.close();
  }

  /** Encodes buckets and their deltas as they are sent. */
  private static final class BucketCodec implements Codec<Bucket> {

    @Override
    public byte[] encode(Bucket value) {
      return BucketWire.write(value);
    }

    @Override
    public Optional<byte[]> encodeChange(Bucket value, Bucket stored) {
      // The empty bucket has no bytes.
      return Optional.of(BucketWire.write(value.deltaSince(stored)));
    }

    @Override
    public Bucket decode(List<byte[]> records) {
      return records.stream().map(BucketWire::read).reduce(Bucket::join).orElseThrow();
    }
  }
}
