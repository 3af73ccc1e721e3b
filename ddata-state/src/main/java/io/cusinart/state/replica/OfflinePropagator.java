package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The propagator while this node is not a member of its cluster. Changes stay in the replica until
 * it rejoins.
 */
enum OfflinePropagator implements ChangePropagator {
  INSTANCE;

  @Override
  public void propagate(BucketSlot slot, Consistency level) {
    failReplicatedCalls(slot);
  }

  /** Fails the calls that wait for other nodes. Their changes stay in the replica. */
  static void failReplicatedCalls(BucketSlot slot) {
    RuntimeFailure why =
        ConsistencyTimeouts.indeterminate("this node was removed from its cluster");
    slot.takeReplicatedBatches().forEach(each -> each.done().completeExceptionally(why));
  }

  @Override
  public void fetch(BucketSlot slot, Consistency level, CompletableFuture<Void> done) {
    done.completeExceptionally(notMember());
  }

  @Override
  public Optional<RuntimeException> rejection(Consistency level) {
    return level instanceof Consistency.Local ? Optional.empty() : Optional.of(notMember());
  }

  @Override
  public String timeoutReason() {
    return "this node is currently not a member of its cluster, and stores changes only after it has rejoined";
  }

  static RuntimeFailure.Unavailable notMember() {
    return new RuntimeFailure.Unavailable(
        "this node is currently not a member of its cluster and cannot ask others; use"
            + " Consistency.local(), or try again later",
        Duration.ofSeconds(1));
  }
}
