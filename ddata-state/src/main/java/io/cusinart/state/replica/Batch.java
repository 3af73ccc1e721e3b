package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.Bucket;
import java.util.concurrent.CompletableFuture;

/**
 * Changes to one bucket that are sent and confirmed together. Changes made while an earlier batch
 * is in flight join the next one. Immutable.
 *
 * @param delta the changes
 * @param whole true if they include a whole bucket, and thus the changes of other writers
 * @param level the consistency that they require
 * @param done completes once they have it, never on an actor's thread
 */
record Batch(Bucket delta, boolean whole, Consistency level, CompletableFuture<Void> done) {

  Batch with(Bucket more, boolean isWhole) {
    return new Batch(delta.join(more), whole || isWhole, level, done);
  }
}
