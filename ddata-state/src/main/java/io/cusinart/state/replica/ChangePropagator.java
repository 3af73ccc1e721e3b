package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Has changes confirmed by other nodes and by the disk during one incarnation. */
interface ChangePropagator {

  /** Announces that the slot has a batch with this consistency to send. Must not block. */
  void propagate(BucketSlot slot, Consistency level);

  /**
   * Merges a bucket from as many nodes as the consistency requires, then completes {@code done}.
   */
  void fetch(BucketSlot slot, Consistency level, CompletableFuture<Void> done);

  /**
   * Finds the ordinals of buckets that are empty or equal on as many nodes as the consistency
   * requires.
   */
  default CompletionStage<BitSet> findUnchanged(Consistency level) {
    return CompletableFuture.completedStage(new BitSet());
  }

  /** Returns the failure of a call that cannot succeed now; empty if it may be tried. */
  Optional<RuntimeException> rejection(Consistency level);

  /** Returns the likely reason why neither peers nor the disk have replied in time. */
  String timeoutReason();
}
