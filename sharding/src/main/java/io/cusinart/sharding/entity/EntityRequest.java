package io.cusinart.sharding.entity;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** A command or another request to one entity, which is sent when the earlier ones have ended. */
@FunctionalInterface
interface EntityRequest<R> {

  /** Sends this request alone, and returns its reply. */
  CompletionStage<R> send(long deadlineNanos);

  /** A request that can be sent together with those that wait behind it. */
  interface Batchable<R> extends EntityRequest<R> {

    /** Tests if a later request can join this one's batch, in which case it has the same class. */
    boolean canBatchWith(EntityRequest<?> later);

    /**
     * Sends several requests, of which this is the first. Gives replies to some at the beginning of
     * the list; the others must have had no effect, and wait for the next batch. If the stage
     * fails, so do all requests without a reply.
     */
    CompletionStage<?> sendBatch(List<QueuedRequest<R>> batch);
  }
}
