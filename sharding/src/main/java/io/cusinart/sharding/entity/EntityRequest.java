package io.cusinart.sharding.entity;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A command or another request to one entity, which is sent when the earlier ones have ended. */
interface EntityRequest<R> {

  /** Returns a request that is always sent alone, by a call that returns its reply. */
  static <R> EntityRequest<R> of(Supplier<CompletionStage<R>> call) {
    return batch -> call.get().thenAccept(batch.getFirst().reply()::complete);
  }

  /** Tests if a later request can join this one's batch, in which case it has the same class. */
  default boolean canBatchWith(EntityRequest<?> later) {
    return false;
  }

  /**
   * Sends one or more requests, of which this is the first. Gives replies to some at the beginning
   * of the list; the others must have had no effect, and wait for the next batch. If the stage
   * fails, so do all requests without a reply.
   */
  CompletionStage<?> send(List<QueuedRequest<R>> batch);
}
