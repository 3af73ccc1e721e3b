package io.cusinart.core.execution;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The stage of a write, which records whether its writer has asked for a failure: with a callback
 * that gets it, or by taking the future. Other callbacks pass the question on to the stages that
 * they return. Thread-safe.
 *
 * @param <T> the type of the result
 */
// The methods only delegate, so the nullness of their types is that of the JDK's stage.
@SuppressWarnings("NullAway")
final class WriteStage<T extends @Nullable Object> implements CompletionStage<T>, OpenWrites.Write {
  private final CompletionStage<T> stage;
  private final CompletableFuture<?> outcome;
  private final BooleanSupplier reported;

  /** The stage of the write itself, from which this one may be derived. */
  private final WriteStage<?> first;

  private volatile boolean seen;

  WriteStage(CompletionStage<T> stage, CompletableFuture<?> outcome, BooleanSupplier reported) {
    this.reported = reported;
    this.stage = stage;
    this.outcome = outcome;
    this.first = this;
  }

  private WriteStage(CompletionStage<T> stage, WriteStage<?> first) {
    this.stage = stage;
    this.outcome = first.outcome;
    this.reported = first.reported;
    this.first = first;
  }

  @Override
  public CompletableFuture<?> outcome() {
    return outcome;
  }

  @Override
  public boolean isSeen() {
    return seen || reported.getAsBoolean();
  }

  private CompletionStage<T> look() {
    first.seen = true;
    return stage;
  }

  private <U extends @Nullable Object> CompletionStage<U> derive(CompletionStage<U> next) {
    return new WriteStage<>(next, first);
  }

  @Override
  public CompletableFuture<T> toCompletableFuture() {
    return look().toCompletableFuture();
  }

  // The other variants of this method are inherited, and call handle.
  @Override
  public CompletionStage<T> exceptionally(Function<Throwable, ? extends T> fn) {
    return look().exceptionally(fn);
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> thenApply(
      Function<? super T, ? extends U> fn) {
    return derive(stage.thenApply(fn));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> thenApplyAsync(
      Function<? super T, ? extends U> fn) {
    return derive(stage.thenApplyAsync(fn));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> thenApplyAsync(
      Function<? super T, ? extends U> fn, Executor executor) {
    return derive(stage.thenApplyAsync(fn, executor));
  }

  @Override
  public CompletionStage<Void> thenAccept(Consumer<? super T> fn) {
    return derive(stage.thenAccept(fn));
  }

  @Override
  public CompletionStage<Void> thenAcceptAsync(Consumer<? super T> fn) {
    return derive(stage.thenAcceptAsync(fn));
  }

  @Override
  public CompletionStage<Void> thenAcceptAsync(Consumer<? super T> fn, Executor executor) {
    return derive(stage.thenAcceptAsync(fn, executor));
  }

  @Override
  public CompletionStage<Void> thenRun(Runnable fn) {
    return derive(stage.thenRun(fn));
  }

  @Override
  public CompletionStage<Void> thenRunAsync(Runnable fn) {
    return derive(stage.thenRunAsync(fn));
  }

  @Override
  public CompletionStage<Void> thenRunAsync(Runnable fn, Executor executor) {
    return derive(stage.thenRunAsync(fn, executor));
  }

  @Override
  public <U extends @Nullable Object, V extends @Nullable Object> CompletionStage<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
    return derive(stage.thenCombine(other, fn));
  }

  @Override
  public <U extends @Nullable Object, V extends @Nullable Object>
      CompletionStage<V> thenCombineAsync(
          CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
    return derive(stage.thenCombineAsync(other, fn));
  }

  @Override
  public <U extends @Nullable Object, V extends @Nullable Object>
      CompletionStage<V> thenCombineAsync(
          CompletionStage<? extends U> other,
          BiFunction<? super T, ? super U, ? extends V> fn,
          Executor executor) {
    return derive(stage.thenCombineAsync(other, fn, executor));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<Void> thenAcceptBoth(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn) {
    return derive(stage.thenAcceptBoth(other, fn));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn) {
    return derive(stage.thenAcceptBothAsync(other, fn));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn, Executor executor) {
    return derive(stage.thenAcceptBothAsync(other, fn, executor));
  }

  @Override
  public CompletionStage<Void> runAfterBoth(CompletionStage<?> other, Runnable fn) {
    return derive(stage.runAfterBoth(other, fn));
  }

  @Override
  public CompletionStage<Void> runAfterBothAsync(CompletionStage<?> other, Runnable fn) {
    return derive(stage.runAfterBothAsync(other, fn));
  }

  @Override
  public CompletionStage<Void> runAfterBothAsync(
      CompletionStage<?> other, Runnable fn, Executor executor) {
    return derive(stage.runAfterBothAsync(other, fn, executor));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> applyToEither(
      CompletionStage<? extends T> other, Function<? super T, U> fn) {
    return derive(stage.applyToEither(other, fn));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> fn) {
    return derive(stage.applyToEitherAsync(other, fn));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> fn, Executor executor) {
    return derive(stage.applyToEitherAsync(other, fn, executor));
  }

  @Override
  public CompletionStage<Void> acceptEither(
      CompletionStage<? extends T> other, Consumer<? super T> fn) {
    return derive(stage.acceptEither(other, fn));
  }

  @Override
  public CompletionStage<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> fn) {
    return derive(stage.acceptEitherAsync(other, fn));
  }

  @Override
  public CompletionStage<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> fn, Executor executor) {
    return derive(stage.acceptEitherAsync(other, fn, executor));
  }

  @Override
  public CompletionStage<Void> runAfterEither(CompletionStage<?> other, Runnable fn) {
    return derive(stage.runAfterEither(other, fn));
  }

  @Override
  public CompletionStage<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable fn) {
    return derive(stage.runAfterEitherAsync(other, fn));
  }

  @Override
  public CompletionStage<Void> runAfterEitherAsync(
      CompletionStage<?> other, Runnable fn, Executor executor) {
    return derive(stage.runAfterEitherAsync(other, fn, executor));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> fn) {
    return derive(stage.thenCompose(fn));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> fn) {
    return derive(stage.thenComposeAsync(fn));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> fn, Executor executor) {
    return derive(stage.thenComposeAsync(fn, executor));
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> handle(
      BiFunction<? super T, Throwable, ? extends U> fn) {
    return look().handle(fn);
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> fn) {
    return look().handleAsync(fn);
  }

  @Override
  public <U extends @Nullable Object> CompletionStage<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> fn, Executor executor) {
    return look().handleAsync(fn, executor);
  }

  @Override
  public CompletionStage<T> whenComplete(BiConsumer<? super T, ? super Throwable> fn) {
    return look().whenComplete(fn);
  }

  @Override
  public CompletionStage<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> fn) {
    return look().whenCompleteAsync(fn);
  }

  @Override
  public CompletionStage<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> fn, Executor executor) {
    return look().whenCompleteAsync(fn, executor);
  }
}
