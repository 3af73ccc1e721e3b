package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.core.internal.spawned.WaitQuery;
import io.cusinart.core.protocol.Origin;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds out why a batch has no reply. An actor that is slow or out of reach will reply, whereas one
 * that waits for tasks or actors may be waiting for the sender. Thread-safe.
 */
final class WaitProbe {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

  private final SpawnedActors node;
  private final AtomicBoolean asking = new AtomicBoolean();
  private volatile long blockedBatch;

  WaitProbe(SpawnedActors node) {
    this.node = node;
  }

  /** Tests if the actor was seen waiting while this batch was in flight. Asks in the background. */
  boolean isBlocked(CallBatch batch) {
    if (blockedBatch == batch.number()) {
      return true;
    }
    if (asking.compareAndSet(false, true)) {
      node.after(INTERVAL, () -> ask(batch));
    }
    return false;
  }

  private void ask(CallBatch batch) {
    node.tasks.submitTo(
        batch.address().node(),
        new WaitQuery(batch.address().id()),
        new ActorTasks.Context(Origin.NONE, 0),
        REPLY_TIMEOUT,
        outcome -> {
          if (outcome instanceof Outcome.Completed<Boolean>(Boolean waiting, _) && waiting) {
            blockedBatch = batch.number();
          }
          asking.set(false);
        });
  }
}
