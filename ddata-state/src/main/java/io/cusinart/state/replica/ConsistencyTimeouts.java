package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Deadlines of calls by consistency, and the failures that users see when one has passed.
 * Stateless.
 */
final class ConsistencyTimeouts {

  /** Time for the disk to confirm a change. */
  private static final Duration DISK_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Additional time after the peers' deadline. A call whose outcome is still unknown then fails.
   */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final CoarseTimer CHECKS = new CoarseTimer(GRACE);

  private ConsistencyTimeouts() {}

  /** Returns the time that peers have to reply. */
  static Duration timeoutOf(Consistency level) {
    return switch (level) {
      case Consistency.Local _ -> DISK_TIMEOUT;
      case Consistency.Majority(Duration timeout) -> timeout;
      case Consistency.All(Duration timeout) -> timeout;
    };
  }

  /**
   * Creates a future that fails with a {@link TimeoutException} if a call of this consistency does
   * not complete in time for any reason.
   */
  static CompletableFuture<Void> newResult(Consistency level) {
    var result = new CompletableFuture<Void>();
    failAfterDeadline(result, System.nanoTime() + timeoutOf(level).plus(GRACE).toNanos());
    return result;
  }

  private static void failAfterDeadline(CompletableFuture<Void> result, long deadlineNanos) {
    CHECKS.run(() -> {
      if (result.isDone()) {
        return;
      }
      if (deadlineNanos - System.nanoTime() <= 0) {
        // Stages that depend on this future run user code, which must not delay other tasks of the
        // timer.
        CoarseTimer.ON_VIRTUAL_THREADS.execute(
            () -> result.completeExceptionally(new TimeoutException()));
      } else {
        failAfterDeadline(result, deadlineNanos);
      }
    });
  }

  /** Returns a stage that replaces a {@link TimeoutException} by the failure for the user. */
  static CompletionStage<Void> onTimeout(
      CompletableFuture<Void> result, Supplier<RuntimeFailure> failure) {
    return result.exceptionallyCompose(failed ->
        CompletableFuture.failedStage(failed instanceof TimeoutException ? failure.get() : failed));
  }

  /** Creates the failure of a write that was applied on this node but perhaps not on others. */
  static RuntimeFailure indeterminate(String why) {
    return new RuntimeFailure.Indeterminate(
        "the change was made on this node and will reach the others, but it is unknown how many have it now: %s; read it back before you repeat it"
            .formatted(why));
  }

  /** Creates the failure of a read. */
  static RuntimeFailure unavailable(Consistency level, String why) {
    return new RuntimeFailure.Unavailable(
        "fewer nodes than required have replied (%s): %s; read with a weaker consistency, or try again later"
            .formatted(level, why),
        Duration.ofSeconds(1));
  }
}
