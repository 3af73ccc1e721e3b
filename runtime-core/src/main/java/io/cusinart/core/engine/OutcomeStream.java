package io.cusinart.core.engine;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Stages;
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
 * @param <T> an outcome
 */
final class OutcomeStream<T> implements Flow.Subscriber<T>, Spliterator<T> {
  /** Maximum number of inputs that were taken from their source and whose outcome is unread. */
  static final int WINDOW = 4_096;

  private static final int REQUEST_STEP = WINDOW / 8;

  private final Flow.Publisher<T> source;
  private final JobSubmitter job;
  private final Queue<T> buffer = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();
  private volatile CompletableFuture<Boolean> signal = new TaskFuture<>();
  private Flow.@Nullable Subscription subscription;
  private int readSinceRequest;

  private OutcomeStream(Flow.Publisher<T> source, JobSubmitter job) {
    this.source = source;
    this.job = job;
  }

  /** Returns a stream that subscribes when its first element is needed. */
  static <T> Stream<T> of(Flow.Publisher<T> source, JobSubmitter job) {
    var outcomes = new OutcomeStream<>(source, job);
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
      if (job.group.resultsRead()) {
        job.engine().pendingTasks.requestDispatch();
      }
      // The signal is replaced before the state is read, so that no change goes unnoticed.
      signal = new TaskFuture<>();
      boolean ended = end.isDone();
      if (buffer.isEmpty()) {
        Stages.join(ended ? end : signal);
        if (ended) {
          return null;
        }
      }
      next = buffer.poll();
    }
    return next;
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
    var _ = end.whenComplete((_, _) -> newSubscription.cancel());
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
