package io.cusinart.core.internal.results;

import io.cusinart.api.ResultStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The claims of a {@link ResultStore}, with which one of several concurrent tasks runs and the
 * others wait. A key has at most one claim, which ends when a result is stored, or when it is
 * released, replaced or expired. Stages fail as those of the store do. Thread-safe; never blocks.
 */
public interface ResultClaims {

  /**
   * The state of a key. Without a result and a holder, the store cannot record a claim now, and the
   * task runs without one.
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record KeyState(byte @Nullable [] result, @Nullable Claimant holder) {}

  /**
   * Claims a key unless it has a result or another holder. Atomic and idempotent.
   *
   * @param replaced a holder that is to lose its claim, or null
   * @param lease the time after which the claim expires
   * @return a stage that completes with the state afterwards
   */
  CompletionStage<KeyState> claim(
      String key, Claimant claimant, @Nullable Claimant replaced, Duration lease);

  /**
   * Tests if a claim of this key may have failed only because the store is still being created or
   * opened. May log the reason why the caller waits.
   */
  default boolean isStarting(String key) {
    return false;
  }

  /** Tests if the shard of this key has lost its majority, so that a claim will have to wait. */
  default boolean lacksQuorum(String key) {
    return false;
  }

  /** Completes with true if all workers can read {@link NamedResults}, which is permanent. */
  default CompletionStage<Boolean> acceptsNames() {
    return CompletableFuture.completedStage(false);
  }

  /** Records that a holder's node has left, so that nobody here waits for its other claims. */
  default void recordDeparture(long node) {}

  /** Tests if the departure of the node with this incarnation was recorded recently. */
  default boolean hasDeparted(long node) {
    return false;
  }

  /** Completes with true when this claim may have ended, or with false after {@code wait}. */
  CompletionStage<Boolean> awaitEnd(String key, Claimant holder, Duration wait);

  /** Ends this claim if it exists. Tries again after failures until {@code lease} has passed. */
  void release(String key, Claimant holder, Duration lease);
}
