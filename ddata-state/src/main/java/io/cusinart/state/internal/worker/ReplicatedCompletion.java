package io.cusinart.state.internal.worker;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.state.internal.ReplyFuture;
import io.cusinart.state.internal.WriteCompletion;
import io.cusinart.state.replica.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Completes a write at the level {@code local} when a second worker has it. The write of a task
 * completes at once, because the result of the task waits instead. Immutable.
 *
 * @param creatorRuns tests if the handle was created by a task that has not ended, whose result
 *     also covers the writes of its other threads
 */
record ReplicatedCompletion(Replica replica, BooleanSupplier creatorRuns)
    implements WriteCompletion {

  @Override
  public <R> CompletionStage<R> of(CompletionStage<R> applied, Consistency level) {
    return !(level instanceof Consistency.Local)
            || creatorRuns.getAsBoolean()
            || BodyThreads.coverStateWrites().getAsBoolean()
        ? applied
        : afterReplication(applied.toCompletableFuture());
  }

  /** A composed stage would hide the future from the thread that waits for it. */
  private <R> CompletionStage<R> afterReplication(CompletableFuture<R> applied) {
    return applied.state() == Future.State.SUCCESS
        ? whenReplicated(applied.resultNow())
        : applied.thenCompose(this::whenReplicated);
  }

  /** Changes the thread, because the confirmation arrives on an event loop. */
  private <R> CompletionStage<R> whenReplicated(R result) {
    CompletableFuture<Void> replicated = replica.changes().replicate();
    if (replicated.isDone()) {
      return CompletableFuture.completedStage(result);
    }
    ReplyFuture<R> future =
        new ReplyFuture<R>() {
          @Override
          protected R outcome() {
            return result;
          }
        };
    var _ =
        replicated.thenRun(() -> {
          if (!future.handToWaiter()) {
            replica.executor().execute(future::finish);
          }
        });
    return future;
  }
}
