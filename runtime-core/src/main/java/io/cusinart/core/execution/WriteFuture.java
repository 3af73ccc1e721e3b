package io.cusinart.core.execution;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of a write, which fails only when somebody asks for its outcome. Thread-safe.
 *
 * <p>{@link CompletableFuture#allOf} calls no method of its arguments, and leaves no trace on one
 * that is complete. A failure is therefore held back, and a timer checks for such dependents.
 *
 * @param <T> the type of the result
 */
// The overriding methods only delegate, so the nullness of their types is that of the superclass.
@SuppressWarnings("NullAway")
final class WriteFuture<T extends @Nullable Object> extends CompletableFuture<T>
    implements OpenWrites.Write {
  private static final long MAX_CHECK_MILLIS = 1_000;

  private final CompletableFuture<T> outcome;
  private final BooleanSupplier writerEnded;
  private volatile @Nullable Throwable held;

  /** Set if the failure is no longer recorded, so that it need not be held back. */
  private volatile boolean released;

  WriteFuture(CompletableFuture<T> outcome, BooleanSupplier writerEnded) {
    this.outcome = outcome;
    this.writerEnded = writerEnded;
  }

  void onOutcome(T result, @Nullable Throwable failure) {
    if (failure == null) {
      complete(result);
    } else {
      held = failure;
      check(1);
    }
  }

  private void check(long nextMillis) {
    if (isSeen() || writerEnded.getAsBoolean()) {
      publish();
    } else {
      delayedExecutor(nextMillis, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
          .execute(() -> check(Math.min(2 * nextMillis, MAX_CHECK_MILLIS)));
    }
  }

  private void publish() {
    Throwable failure = held;
    if (failure != null) {
      completeExceptionally(failure);
    }
  }

  @Override
  public CompletableFuture<?> outcome() {
    return outcome;
  }

  @Override
  public boolean isSeen() {
    return released || super.isDone() || getNumberOfDependents() > 0;
  }

  @Override
  public void onDropped() {
    released = true;
  }

  @Override
  public boolean isDone() {
    publish();
    return super.isDone();
  }

  @Override
  public boolean isCompletedExceptionally() {
    publish();
    return super.isCompletedExceptionally();
  }

  @Override
  public State state() {
    publish();
    return super.state();
  }

  @Override
  public Throwable exceptionNow() {
    publish();
    return super.exceptionNow();
  }

  @Override
  public T getNow(T absent) {
    publish();
    return super.getNow(absent);
  }

  @Override
  public T join() {
    publish();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    publish();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    publish();
    return super.get(timeout, unit);
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    publish();
    return super.newIncompleteFuture();
  }
}
