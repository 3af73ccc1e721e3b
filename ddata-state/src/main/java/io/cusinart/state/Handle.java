package io.cusinart.state;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Replicated;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The base class of the handles whose value is in one bucket. Thread-safe.
 *
 * @param <V> the value as read by users
 */
abstract class Handle<V> implements Replicated<V> {

  final HandleContext context;

  Handle(HandleContext context) {
    this.context = context;
  }

  /** Returns the value that the bucket has. */
  abstract V value(Bucket bucket);

  /** Writes the difference between two values. */
  abstract void write(DeltaBuilder builder, V before, V after);

  /** Makes a call, and turns a failure that it throws into a failed stage. */
  static <R> CompletionStage<R> staged(Supplier<CompletionStage<R>> call) {
    try {
      return call.get();
    } catch (RuntimeFailure refused) {
      return CompletableFuture.failedStage(refused);
    }
  }

  static Function<DeltaBuilder, Boolean> withoutResult(Consumer<DeltaBuilder> change) {
    return builder -> {
      change.accept(builder);
      return true;
    };
  }

  @Override
  public final String name() {
    return context.name();
  }

  @Override
  public CompletionStage<V> get() {
    return context.read(this::value);
  }

  @Override
  public CompletionStage<V> update(UnaryOperator<V> change) {
    return context.update(builder -> {
      V before = value(builder.before());
      V after = change.apply(before);
      write(builder, before, after);
      return after;
    });
  }

  @Override
  public final Flow.Publisher<V> changes() {
    return context.changes(this::value);
  }

  @Override
  public final CompletionStage<Void> delete() {
    return context.delete().thenAccept(_ -> {});
  }
}
