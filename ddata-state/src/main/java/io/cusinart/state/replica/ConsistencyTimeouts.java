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

  private ConsistencyTimeouts() {}

  /** Returns the time that peers have to reply. */
  static Duration timeoutOf(Consistency level) {
    return switch (level) {
      case Consistency.Local _ -> DISK_TIMEOUT;
      case Consistency.Majority(Duration timeout) -> timeout;
      case Consistency.All(Duration timeout) -> timeout;
    };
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
