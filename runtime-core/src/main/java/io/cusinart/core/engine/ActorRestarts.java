package io.cusinart.core.engine;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.support.retries.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Replaces the lost objects of one actor, on the node that has spawned it. Not thread-safe. */
final class ActorRestarts {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

  private final IntFunction<ActorAddress> create;
  private final BiConsumer<ActorAddress, String> onFailure;
  private final LongSupplier clock;
  private @Nullable ActorAddress replacing;
  private int restartsLeft;
  private int failures;
  private long startNanos;
  private long failedNanos;

  /**
   * Prepares the restarts.
   *
   * @param create runs the factory of an object that has this many restarts left
   * @param onFailure learns of the first failure of the factory in each restart
   */
  ActorRestarts(
      IntFunction<ActorAddress> create,
      BiConsumer<ActorAddress, String> onFailure,
      LongSupplier clock) {
    this.create = create;
    this.onFailure = onFailure;
    this.clock = clock;
  }

  /**
   * Runs the factory, unless it has only just failed. Blocks.
   *
   * @return empty if another attempt is needed
   * @throws RuntimeFailure if no attempt is left, with the last failure
   */
  Optional<ActorAddress> attempt(ActorAddress lost) {
    if (!lost.equals(replacing)) {
      replacing = lost;
      restartsLeft = lost.restarts() - 1;
      failures = 0;
      startNanos = clock.getAsLong();
    }
    if (failures > 0
        && !isOverdue(lost)
        && since(failedNanos) < BACKOFF.after(failures).toNanos()) {
      return Optional.empty();
    }
    try {
      return Optional.of(create.apply(restartsLeft));
    } catch (RuntimeFailure.Indeterminate workerLost) {
      // This uses a restart, because the factory itself may end its workers.
      if (restartsLeft-- == 0) {
        throw workerLost;
      }
      return afterFailure(lost, workerLost);
    } catch (RuntimeFailure | CancellationException failed) {
      return afterFailure(lost, failed);
    }
  }

  private Optional<ActorAddress> afterFailure(ActorAddress lost, RuntimeException failure) {
    String reason = String.valueOf(failure.getMessage());
    if (isOverdue(lost)) {
      throw new RuntimeFailure.Invalid(reason);
    }
    if (failures++ == 0) {
      onFailure.accept(lost, reason);
    }
    failedNanos = clock.getAsLong();
    return Optional.empty();
  }

  private boolean isOverdue(ActorAddress lost) {
    return since(startNanos) >= lost.timeout().toNanos();
  }

  private long since(long nanos) {
    return clock.getAsLong() - nanos;
  }
}
