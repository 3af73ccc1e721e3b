package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** The copies on a worker's disk of the buckets that are not durable. Thread-safe. */
interface SavedBuckets {

  /** Opens the copies at the start of a run. */
  interface Factory {

    /** Passes each saved bucket to {@code found} before it returns. Blocks. */
    SavedBuckets open(BiConsumer<BucketId, Bucket> found);
  }

  /**
   * Saves later versions of some buckets, each as a whole or not at all. Does not block.
   *
   * @return completes with the reason if one of them was not saved
   */
  CompletionStage<Optional<String>> save(Map<BucketId, Bucket> buckets);

  /** Returns the reason why nothing is saved, if the disk hangs or has failed. */
  Optional<String> findObstacle();

  /** Finishes the saves that have begun, and releases the disk. Blocks for at most 10 s. */
  void close();
}
