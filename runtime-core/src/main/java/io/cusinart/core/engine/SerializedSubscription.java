package io.cusinart.core.engine;

import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Delivers signals to one subscriber, by one thread at a time. Thread-safe.
 *
 * <p>This is the queue-drain loop of Reactive Streams implementations. A thread with an event, such
 * as new demand or an outcome, drains the source itself, or leaves that to the thread that is
 * already doing it. This keeps the signals to a subscriber in order (rule 1.3) without holding a
 * lock while it is called.
 */
public final class SerializedSubscription implements Flow.Subscription {

  /** The source of the signals. Called by one thread at a time. */
  public interface Source {

    /**
     * Emits the available signals. Called again if {@link #scheduleDrain} was called meanwhile,
     * even if there is nothing to emit.
     */
    void drain();

    /** Releases the resources of the subscription. No signal follows. */
    void release();
  }

  private final Source source;
  private final Executor executor;
  private final AtomicLong demand = new AtomicLong();

  /** The events since the source was last drained; above 0 while a thread drains it. */
  private final AtomicInteger missed = new AtomicInteger(1);

  private volatile boolean cancelled;
  private volatile @Nullable Throwable failure;

  /** Used only by the thread that drains. */
  private @Nullable Executor resumer;

  /** Creates a subscription that drains the source on this executor, from {@link #start} on. */
  public SerializedSubscription(Source source, Executor executor) {
    this.source = source;
    this.executor = executor;
  }

  /** Delivers the first signals. Must be called once, after {@code onSubscribe} has returned. */
  public void start() {
    executor.execute(this::drainLoop);
  }

  /**
   * Requests a call of {@link Source#drain}, on the executor or by the thread that is already
   * draining.
   */
  public void scheduleDrain() {
    if (missed.getAndIncrement() == 0) {
      executor.execute(this::drainLoop);
    }
  }

  /**
   * Leaves the next drain to an executor. No other thread drains until the executor has run it.
   * Must be called within {@link Source#drain}.
   */
  void continueOn(Executor next) {
    resumer = next;
  }

  @Override
  public void request(long n) {
    if (n <= 0) {
      failure = new IllegalArgumentException("demand must be positive but is " + n);
    } else {
      demand.accumulateAndGet(n, (a, b) -> a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b);
    }
    scheduleDrain();
  }

  @Override
  public void cancel() {
    cancelled = true;
    scheduleDrain();
  }

  /** Returns how many elements the subscriber still wants. */
  public long demand() {
    return demand.get();
  }

  /** Subtracts emitted elements from the demand. */
  public void produced(long count) {
    demand.addAndGet(-count);
  }

  /** Ends the stream with an error when the source is drained next. */
  public void fail(Throwable thrown) {
    failure = thrown;
  }

  /** Returns the error that ends the stream, or null. */
  public @Nullable Throwable failure() {
    return failure;
  }

  /** Tests if the subscriber has cancelled. */
  public boolean isCancelled() {
    return cancelled;
  }

  /**
   * Drains the source until no more events are missed. A subscriber that throws has broken its
   * contract and is dropped (rule 2.13).
   */
  private void drainLoop() {
    try {
      int handled = missed.get();
      do {
        source.drain();
        Executor next = resumer;
        if (next != null) {
          resumer = null;
          next.execute(this::drainLoop);
          return;
        }
        handled = missed.addAndGet(-handled);
      } while (handled != 0);
    } catch (RuntimeException | Error thrown) {
      source.release();
      throw thrown;
    }
  }
}
