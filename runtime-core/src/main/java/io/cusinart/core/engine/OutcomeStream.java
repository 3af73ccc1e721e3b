package io.cusinart.core.engine;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Stages;
import io.cusinart.core.submission.placement.JobWindow;
import java.util.Queue;
import java.util.Spliterator;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Turns the outcomes of a job into a blocking stream. It requests further outcomes only as the
 * caller reads them, which bounds its buffer. Read by one thread; it may be closed by any.
 *
 * <p>The caller's thread alternates between reading a slow source and taking outcomes. No thread is
 * started for the source, because a cursor may be bound to the caller's.
 *
 * @param <T> an outcome
 */
final class OutcomeStream<T> implements MapPublisher.BufferingSubscriber<T>, Spliterator<T> {
  /** The number of unread outcomes at which no further input is taken from the source. */
  static final int WINDOW = JobWindow.SMALLEST.streamInputs();

  private static final int REQUEST_STEP = WINDOW / 8;

  private final Flow.Publisher<T> source;
  private final Runnable onEmpty;
  private final Queue<Runnable> pausedDrains = new ConcurrentLinkedQueue<>();
  private final Queue<T> buffer = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();
  private volatile CompletableFuture<Boolean> signal = new TaskFuture<>();
  private Flow.@Nullable Subscription subscription;
  private int readSinceRequest;

  private OutcomeStream(Flow.Publisher<T> source, Runnable onEmpty) {
    this.source = source;
    this.onEmpty = onEmpty;
  }

  /**
   * Returns a stream that subscribes when its first element is needed.
   *
   * @param onEmpty runs whenever the caller has read all outcomes so far
   */
  static <T> Stream<T> of(Flow.Publisher<T> source, Runnable onEmpty) {
    var outcomes = new OutcomeStream<>(source, onEmpty);
    return StreamSupport.stream(outcomes, false).onClose(outcomes::close);
  }

  private void close() {
    onError(new CancellationException("the stream was closed"));
  }

  @Override
  public boolean tryAdvance(Consumer<? super T> action) {
    boolean failed = true;
    try {
      if (subscription == null && !end.isDone()) {
        source.subscribe(this);
      }
      T next = take();
      if (next != null) {
        action.accept(next);
        if (++readSinceRequest == REQUEST_STEP) {
          readSinceRequest = 0;
          requireNonNull(subscription).request(REQUEST_STEP);
        }
      }
      failed = false;
      return next != null;
    } finally {
      if (failed) {
        close();
      }
    }
  }

  /** Returns the next outcome, or null after the last. Blocks. */
  private @Nullable T take() {
    T next = buffer.poll();
    while (next == null) {
      onEmpty.run();
      // The signal is replaced before the state is read, so that no change goes unnoticed.
      signal = new TaskFuture<>();
      boolean ended = end.isDone();
      if (buffer.isEmpty() && !resumeDrains()) {
        Stages.join(ended ? end : signal);
        if (ended) {
          return null;
        }
      }
      next = buffer.poll();
    }
    return next;
  }

  /** Runs the drains that the source has left to this reader. Returns false if there is none. */
  private boolean resumeDrains() {
    // A drain may add another one, which must wait until its outcomes have been read.
    int count = pausedDrains.size();
    for (int i = 0; i < count; i++) {
      Runnable drain = pausedDrains.poll();
      if (drain != null) {
        drain.run();
      }
    }
    return count > 0;
  }

  @Override
  public void resumeWhenEmpty(Runnable drain) {
    pausedDrains.add(drain);
    signal.complete(true);
    if (end.isDone()) {
      cancelJob();
    }
  }

  private void cancelJob() {
    requireNonNull(subscription).cancel();
    resumeDrains();
  }

  @Override
  public @Nullable Spliterator<T> trySplit() {
    return null;
  }

  @Override
  public long estimateSize() {
    return Long.MAX_VALUE;
  }

  @Override
  public int characteristics() {
    return NONNULL;
  }

  @Override
  public void onSubscribe(Flow.Subscription newSubscription) {
    subscription = newSubscription;
    var _ = end.whenComplete((_, _) -> cancelJob());
    newSubscription.request(WINDOW);
  }

  @Override
  public void onNext(T outcome) {
    buffer.add(outcome);
    signal.complete(true);
  }

  @Override
  public void onError(Throwable failure) {
    end.completeExceptionally(failure);
    signal.complete(true);
  }

  @Override
  public void onComplete() {
    end.complete(true);
    signal.complete(true);
  }
}
