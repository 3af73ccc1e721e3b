package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Ends the waits of a replica in the time of its scheduler. Thread-safe. */
final class ReplicaDeadlines {
  /**
   * Additional time after the peers' deadline. A call whose outcome is still unknown then fails.
   */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final Scheduler scheduler;
  private final CoarseTimer checks;

  ReplicaDeadlines(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.checks = new CoarseTimer(scheduler, GRACE);
  }

  /**
   * Creates a future that fails with a {@link TimeoutException} if a call of this consistency does
   * not complete in time for any reason.
   */
  CompletableFuture<Void> newResult(Consistency level) {
    var result = new CompletableFuture<Void>();
    failAfterDeadline(
        result, scheduler.nanoTime() + ConsistencyTimeouts.timeoutOf(level).plus(GRACE).toNanos());
    return result;
  }

  private void failAfterDeadline(CompletableFuture<Void> result, long deadlineNanos) {
    checks.run(() -> {
      if (result.isDone()) {
        return;
      }
      if (deadlineNanos - scheduler.nanoTime() <= 0) {
        // Stages that depend on this future run user code, which must not delay other tasks of the
        // timer.
        scheduler.execute(() -> result.completeExceptionally(new TimeoutException()));
      } else {
        failAfterDeadline(result, deadlineNanos);
      }
    });
  }

  /** Returns a copy of a stage that fails with a {@link TimeoutException} after a time. */
  <T extends @Nullable Object> CompletableFuture<T> within(
      Duration timeout, CompletionStage<T> stage) {
    CompletableFuture<T> copy = stage.toCompletableFuture().copy();
    if (!copy.isDone()) {
      Registration timer =
          scheduler.after(timeout, () -> copy.completeExceptionally(new TimeoutException()));
      var _ = copy.whenComplete((_, _) -> timer.close());
    }
    return copy;
  }

  /** Completes when a stage has ended in any way, or after a time. Never fails. */
  CompletableFuture<Void> whenEnded(Duration maxWait, CompletionStage<Void> stage) {
    return within(maxWait, stage).exceptionally(_ -> null);
  }
}
