package io.cusinart.state.replica;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Keeps the durable buckets on disk during one incarnation, and may gossip a small state.
 * Thread-safe; never blocks.
 */
interface BucketStore {
  /**
   * The size of all state up to which it is gossiped. The replicator encodes every changed bucket
   * in each round and sends it whole, and a message above twice this size is dropped.
   */
  int MAX_GOSSIP_BYTES = 128 * 1_024;

  /** Starts the store of each incarnation. */
  interface Factory {
    /**
     * Starts a store, which merges its disk into the slots, marks them as loaded, and writes what
     * they had before.
     *
     * @param pending receives the batches that are being written, which fail if the incarnation
     *     ends
     * @param mayGossip tells whether rounds of gossip may start
     */
    BucketStore start(Set<CompletableFuture<Void>> pending, BooleanSupplier mayGossip);
  }

  /** Takes the slot's batch of local consistency, and completes it when the bucket is stored. */
  void write(BucketSlot slot);

  /** Stops the store. */
  default void close() {}

  /** Returns whether a replica is small enough for gossip. */
  static boolean fitsGossip(Replica replica) {
    return replica.slots().stream().mapToLong(each -> each.bucket().bytes()).sum()
        <= MAX_GOSSIP_BYTES;
  }
}
