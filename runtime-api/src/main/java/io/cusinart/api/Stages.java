package io.cusinart.api;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** The wait for a stage, as the blocking methods of the API do it. */
public final class Stages {

  private Stages() {}

  /**
   * Waits for a stage and returns its value. Blocks, which is cheap on a virtual thread. An
   * unchecked exception of the stage is thrown as such, not wrapped; the stack trace of a {@link
   * RuntimeFailure} begins with the line that waited.
   *
   * @throws CancellationException if the thread is interrupted; it stays so, and the work behind
   *     the stage goes on
   */
  public static <T extends @Nullable Object> T join(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the waiting thread was interrupted");
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case RuntimeFailure failure -> throw failure.thrownHere();
        case RuntimeException unchecked -> throw unchecked;
        case Error error -> throw error;
        case null, default -> throw new CompletionException(failed.getCause());
      }
    }
  }
}
