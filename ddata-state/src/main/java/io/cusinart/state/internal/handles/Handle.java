package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.state.crdt.DeltaBuilder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The base class of counters and flags, whose values are immutable. Thread-safe.
 *
 * @param <V> the value as read by users
 */
public abstract class Handle<V> extends BucketHandle<V> {

  Handle(HandleContext context) {
    super(context);
  }

  /** Writes the difference between two values. */
  abstract void write(DeltaBuilder builder, V before, V after);

  /** Makes a call, and turns a failure that it throws into a failed stage. */
  public static <R> CompletionStage<R> staged(Supplier<CompletionStage<R>> call) {
    try {
      return call.get();
    } catch (RuntimeFailure refused) {
      return CompletableFuture.failedStage(refused);
    }
  }

  public static Function<DeltaBuilder, Boolean> withoutResult(Consumer<DeltaBuilder> change) {
    return builder -> {
      change.accept(builder);
      return true;
    };
  }

  @Override
  public CompletionStage<V> update(UnaryOperator<V> change) {
    return context.watch(() ->
        context.update(builder -> {
          V before = value(builder.before());
          V after = change.apply(before);
          write(builder, before, after);
          return after;
        }));
  }
}
