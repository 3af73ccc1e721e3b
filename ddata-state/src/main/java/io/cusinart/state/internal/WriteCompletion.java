package io.cusinart.state.internal;

import io.cusinart.api.state.Consistency;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides when the caller of a write learns that it has completed. Thread-safe. */
public interface WriteCompletion {

  /** Adds no wait, for callers that wait for the replication of several writes together. */
  WriteCompletion IMMEDIATE =
      new WriteCompletion() {
        @Override
        public <R> CompletionStage<R> of(CompletionStage<R> applied, Consistency level) {
          return applied;
        }
      };

  /** Returns the stage for the caller. Must be called on the thread that has made the write. */
  <R> CompletionStage<R> of(CompletionStage<R> applied, Consistency level);

  /** Makes a write of a handle's user, and returns the stage that the user gets. May block. */
  default <R extends @Nullable Object> CompletionStage<R> watch(
      Supplier<CompletionStage<R>> write) {
    return write.get();
  }
}
