package io.cusinart.state.internal;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.OpenWrites;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rule for the handles of tasks and programs: a write waits for room, and its writer fails if
 * it ignores a failure. Immutable.
 *
 * @param crowded tests if the node is close to its limit of open calls
 * @param creator the writes of the task, actor or program that has created the handle
 */
public record WatchedWrites(WriteCompletion completion, BooleanSupplier crowded, OpenWrites creator)
    implements WriteCompletion {

  @Override
  public <R> CompletionStage<R> of(CompletionStage<R> applied, Consistency level) {
    return completion.of(applied, level);
  }

  @Override
  public <R extends @Nullable Object> CompletionStage<R> watch(Supplier<CompletionStage<R>> write) {
    OpenWrites.awaitRoom(crowded);
    // The creator comes before the task that has started the thread, which may be a shared one.
    OpenWrites writer =
        BodyThreads.isCurrent() || creator.hasEnded() ? OpenWrites.ofCaller() : creator;
    return writer == null ? write.get() : writer.watch(write.get());
  }
}
