package io.cusinart.state.internal.handles;

import io.cusinart.core.engine.SerializedSubscription;
import io.cusinart.core.services.Scheduler;
import io.cusinart.state.replica.Replica;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the current value, then each later value that differs from the one before. Thread-safe.
 *
 * <p>A value is read on the {@link SubscriberThreads} when its subscriber is ready, and {@link
 * ReadPacing} allows it. A slow subscriber therefore delays no one and skips intermediate values.
 *
 * @param <V> the type of the values
 */
public final class LatestPublisher<V> implements Flow.Publisher<V> {

  private final Executor threads;
  private final Scheduler scheduler;
  private final Function<Replica.Listener, Runnable> listen;
  private final Supplier<V> reader;
  private final CompletionStage<Void> ready;

  /**
   * Creates a publisher.
   *
   * @param listen registers a listener for changes and returns the action that removes it
   * @param reader returns the current value
   * @param ready completes when the value may be read for the first time
   */
  public LatestPublisher(
      Executor threads,
      Scheduler scheduler,
      Function<Replica.Listener, Runnable> listen,
      Supplier<V> reader,
      CompletionStage<Void> ready) {
    this.threads = threads;
    this.scheduler = scheduler;
    this.listen = listen;
    this.reader = reader;
    this.ready = ready;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super V> subscriber) {
    new Publication(Objects.requireNonNull(subscriber, "subscriber")).start();
  }

  private final class Publication implements SerializedSubscription.Source, Replica.Listener {
    private final Flow.Subscriber<? super V> subscriber;
    private final SerializedSubscription subscription =
        new SerializedSubscription(this, drain -> threads.execute(() -> runWithLoader(drain)));
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private volatile boolean readable;
    private volatile boolean ended;

    /** True while a timer is set for the end of a pause. */
    private volatile boolean paused;

    // The following fields are used only in drain(), which is never run by two threads at once.
    private final ReadPacing pacing = new ReadPacing();
    private Runnable stop = () -> {};
    private @Nullable V published;
    private boolean readPostponed;
    private boolean finished;

    Publication(Flow.Subscriber<? super V> subscriber) {
      this.subscriber = subscriber;
    }

    void start() {
      subscriber.onSubscribe(subscription);
      stop = listen.apply(this);
      var _ = ready.whenComplete((_, _) -> onReadable());
      // A cancellation or an invalid demand must not wait for a value, which may never arrive.
      subscription.start();
    }

    private void onReadable() {
      readable = true;
      subscription.scheduleDrain();
    }

    private void runWithLoader(Runnable drain) {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      thread.setContextClassLoader(loader);
      try {
        drain.run();
      } finally {
        thread.setContextClassLoader(before);
      }
    }

    @Override
    public void onChanged() {
      if (!paused) {
        subscription.scheduleDrain();
      }
    }

    @Override
    public void onClosed() {
      ended = true;
      subscription.scheduleDrain();
    }

    @Override
    public void drain() {
      if (finished) {
        return;
      }
      Throwable broken = subscription.failure();
      if (subscription.isCancelled()) {
        release();
      } else if (broken != null) {
        release();
        subscriber.onError(broken);
      } else if (ended) {
        completeSubscriber();
      } else if (readable && subscription.demand() > 0 && !paused) {
        publishOrPause();
      }
    }

    private void publishOrPause() {
      Duration pause = pacing.remainingPause(scheduler.nanoTime());
      readPostponed = pause.isPositive();
      if (readPostponed) {
        paused = true;
        var _ = scheduler.after(pause, this::endPause);
      } else {
        publish();
      }
    }

    private void endPause() {
      paused = false;
      subscription.scheduleDrain();
    }

    private void completeSubscriber() {
      if (readPostponed) {
        publish();
      }
      if (!finished) {
        release();
        subscriber.onComplete();
      }
    }

    // Decoding fails if this node does not have the value's class; only this subscriber receives
    // the error.
    private void publish() {
      long startNanos = scheduler.nanoTime();
      V value;
      try {
        value = reader.get();
      } catch (RuntimeException unreadable) {
        release();
        subscriber.onError(unreadable);
        return;
      }
      boolean differs = !value.equals(published);
      pacing.recordRead(startNanos, scheduler.nanoTime());
      if (differs) {
        published = value;
        subscription.produced(1);
        subscriber.onNext(value);
      }
    }

    @Override
    public void release() {
      finished = true;
      stop.run();
    }
  }
}
