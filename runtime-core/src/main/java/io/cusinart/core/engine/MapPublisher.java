package io.cusinart.core.engine;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.InputFeed;
import io.cusinart.core.submission.jobs.JobReporter;
import io.cusinart.core.submission.placement.JobWindow;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Publishes the outcomes of one computation over many inputs, as subscribers demand them. Each
 * subscriber runs the computation again.
 *
 * <p>Each drain of a {@link SerializedSubscription} first emits the available outcomes, then
 * submits inputs while demand, limits and the {@link ReadBudget} allow. Any thread that delivers an
 * outcome or requests more can drain. The subscribing thread does so first, so that no signal
 * precedes the return of {@code onSubscribe}.
 *
 * @param <I> an input
 * @param <O> the outcome of an input
 */
final class MapPublisher<I, O> implements Flow.Publisher<O> {

  /**
   * Gathers inputs into batches and submits them. Used by one thread at a time.
   *
   * @param <I> an input
   * @param <O> the outcome of an input
   */
  interface Batcher<I, O> extends AutoCloseable {

    /**
     * Adds an input. An exception ends the stream.
     *
     * @param capacity number of elements that may be in flight
     * @param readNanos time that the source took to provide the input
     */
    void add(I input, long capacity, long readNanos);

    /** Tests if a batch must be sent before another input is added. */
    boolean isReady();

    /** Tests if all inputs were sent. */
    boolean isEmpty();

    /**
     * Tests if the engine has room for more tasks. If not, {@code wake} is run once, on another
     * thread, as soon as it has.
     */
    default boolean hasRoom(Runnable wake) {
      return true;
    }

    /** Returns the intended size of the current batch, at least 1. */
    int targetSize();

    /** Sends a batch. The consumer receives the outcomes of its elements, each exactly once. */
    SentBatch send(Consumer<List<O>> sink);

    /**
     * Returns the job's window on the current cluster. {@code wake} is run once, on another thread,
     * when that may have changed.
     */
    default JobWindow window(Runnable wake) {
      return JobWindow.SMALLEST;
    }

    /** Called when no further input is read for now. */
    default void flush() {}

    /** Called when the job has ended, before the subscriber is told. */
    default void end(JobReporter.End end) {}

    @Override
    void close();
  }

  /**
   * A batch that was sent.
   *
   * @param count number of its elements
   * @param cancel cancels it
   */
  record SentBatch(int count, Runnable cancel) {}

  /**
   * A subscriber whose caller takes the outcomes on a thread that may also read the inputs. While
   * it has any demand, it also takes the {@linkplain JobWindow#extraStreamInputs extra inputs} of a
   * large cluster. Its demand thus limits the unread outcomes, and not the tasks that run.
   */
  interface BufferingSubscriber<O> extends Flow.Subscriber<O> {

    /** Runs a drain once, when the buffer is empty or the subscription is cancelled. */
    void resumeWhenEmpty(Runnable drain);
  }

  private final Iterable<? extends I> inputs;
  private final Supplier<Batcher<I, O>> batchers;
  private final Supplier<Optional<RuntimeFailure>> closed;
  private final LongSupplier clock;

  /**
   * Creates a publisher.
   *
   * @param batchers provides a batcher for each subscriber
   * @param closed returns a failure once the engine is closed; then no more inputs are read,
   *     because the rejection of endless inputs would never end
   */
  MapPublisher(
      Iterable<? extends I> inputs,
      Supplier<Batcher<I, O>> batchers,
      Supplier<Optional<RuntimeFailure>> closed,
      LongSupplier clock) {
    this.inputs = inputs;
    this.batchers = batchers;
    this.closed = closed;
    this.clock = clock;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super O> subscriber) {
    new MapSubscription(Objects.requireNonNull(subscriber, "subscriber")).start();
  }

  private final class MapSubscription implements SerializedSubscription.Source {

    /** A batch in flight. Compared by identity. */
    private static final class BatchInFlight {
      private Runnable cancel = () -> {};
      private int open;
    }

    private record EndedElements<O>(BatchInFlight batch, List<O> outcomes) {}

    private final Flow.Subscriber<? super O> subscriber;
    private final Queue<EndedElements<O>> ended = new ConcurrentLinkedQueue<>();
    private final SerializedSubscription subscription =
        new SerializedSubscription(this, Runnable::run);
    private final Runnable wake = subscription::scheduleDrain;
    private final Runnable wakeForInputs = this::scheduleRead;

    // The following fields are used only in drain(), which is never run by two threads at once.
    private final Set<BatchInFlight> batchesInFlight = new LinkedHashSet<>();
    private final Batcher<I, O> batcher = batchers.get();
    private final ReadBudget budget = new ReadBudget(inputs, clock);
    private Iterator<? extends I> remaining = Collections.emptyIterator();

    /** Number of inputs that were read and have no outcome yet. */
    private long inFlight;

    private JobWindow window = JobWindow.SMALLEST;
    private int extraDemand;
    private boolean exhausted;
    private boolean finished;

    MapSubscription(Flow.Subscriber<? super O> subscriber) {
      this.subscriber = subscriber;
    }

    void start() {
      subscriber.onSubscribe(subscription);
      openInputs();
      subscription.start();
    }

    @Override
    public void drain() {
      if (finished) {
        return;
      }
      emitAvailable();
      submitInputs();
      Throwable failure = subscription.failure();
      if (subscription.isCancelled()) {
        release();
      } else if (failure != null) {
        release();
        subscriber.onError(failure);
      } else if (exhausted && inFlight == 0) {
        release();
        subscriber.onComplete();
      } else if (inFlight == 0 && closed.get().isPresent()) {
        release();
        subscriber.onError(closed.get().get());
      } else if (budget.isSpent()) {
        pauseReading();
      }
    }

    /** Lets the subscriber have the outcomes that have arrived while the source was read. */
    private void pauseReading() {
      budget.renew();
      if (subscriber instanceof BufferingSubscriber<?> buffering) {
        emitAvailable();
        subscription.continueOn(buffering::resumeWhenEmpty);
      } else {
        subscription.scheduleDrain();
      }
    }

    private boolean isStopped() {
      return subscription.isCancelled() || subscription.failure() != null;
    }

    private void emitAvailable() {
      while (!isStopped()) {
        EndedElements<O> next = ended.poll();
        if (next == null) {
          return;
        }
        int count = next.outcomes().size();
        BatchInFlight batch = next.batch();
        batch.open -= count;
        if (batch.open == 0) {
          batchesInFlight.remove(batch);
        }
        inFlight -= count;
        subscription.produced(count);
        emitOutcomes(next.outcomes());
      }
    }

    private void emitOutcomes(List<O> outcomes) {
      for (O outcome : outcomes) {
        if (isStopped()) {
          return;
        }
        subscriber.onNext(outcome);
      }
    }

    // Creates the iterator of the inputs. This is user code, so any exception ends the stream.
    private void openInputs() {
      try {
        remaining = inputs.iterator();
      } catch (RuntimeException | Error thrown) {
        subscription.fail(thrown);
      }
    }

    // Reads and submits inputs. Their iterator is user code, so any exception ends the stream.
    private void submitInputs() {
      try {
        budget.beginRead();
        while (mayRead()) {
          I input = remaining.next();
          inFlight++;
          batcher.add(input, capacity(), budget.endRead());
          if (batcher.isReady()) {
            sendReady();
            budget.beginRead();
          }
        }
        // The last call of hasNext may have waited for an input too.
        budget.endRead();
        while (!batcher.isEmpty() && subscription.failure() == null) {
          sendBatch();
        }
        if (!budget.isSpent()) {
          batcher.flush();
        }
      } catch (RuntimeException | Error thrown) {
        subscription.fail(thrown);
      }
    }

    private void sendReady() {
      while (batcher.isReady()) {
        sendBatch();
      }
    }

    private boolean mayRead() {
      if (isStopped() || exhausted || budget.isSpent() || awaitsInputs()) {
        return false;
      }
      exhausted = !remaining.hasNext();
      return !exhausted
          && (hasRoom() || hasRoomInLatestWindow())
          && (!batcher.isEmpty() || mayStartBatch());
    }

    private boolean awaitsInputs() {
      return inputs instanceof InputFeed<?> feed && !feed.isReady(wakeForInputs);
    }

    private void scheduleRead() {
      if (subscriber instanceof BufferingSubscriber<?> buffering) {
        buffering.resumeWhenEmpty(wake);
      } else {
        wake.run();
      }
    }

    private boolean hasRoomInLatestWindow() {
      window = batcher.window(wake);
      extraDemand = subscriber instanceof BufferingSubscriber<?> ? window.extraStreamInputs() : 0;
      return hasRoom();
    }

    /**
     * Tests if the engine takes another batch. A job may always have one in flight, because the
     * engine may be full of the held tasks of a stream whose reader waits for this job.
     */
    private boolean mayStartBatch() {
      return closed.get().isEmpty() && (inFlight == 0 || batcher.hasRoom(wake));
    }

    /**
     * Tests if another input may be read. A new batch is started only if the remaining capacity
     * allows a batch of full size. Otherwise small batches, which free little capacity when they
     * complete, would keep all later batches small. While the stream waits for this, more than half
     * of its capacity is in use.
     */
    private boolean hasRoom() {
      long capacity = capacity();
      long room = batcher.isEmpty() ? Math.clamp(capacity / 2, 1, batcher.targetSize()) : 1;
      return capacity - inFlight >= room && batchesInFlight.size() < window.batches();
    }

    private long capacity() {
      long demand = subscription.demand();
      return demand <= 0 ? 0 : Math.min(window.inputs(), demand + extraDemand);
    }

    /**
     * Sends a batch. Its outcomes may arrive before {@code send} returns, but are handled in a
     * later drain.
     */
    private void sendBatch() {
      var batch = new BatchInFlight();
      SentBatch sent =
          batcher.send(outcomes -> {
            ended.add(new EndedElements<>(batch, outcomes));
            subscription.scheduleDrain();
          });
      batch.open = sent.count();
      batch.cancel = sent.cancel();
      batchesInFlight.add(batch);
    }

    @Override
    public void release() {
      finished = true;
      batcher.close();
      List<BatchInFlight> open = List.copyOf(batchesInFlight);
      batchesInFlight.clear();
      boolean complete = exhausted && inFlight == 0;
      JobReporter.End early =
          subscription.failure() == null ? JobReporter.End.CANCELLED : JobReporter.End.FAILED;
      batcher.end(complete ? JobReporter.End.FINISHED : early);
      // The newest go first, or they would be sent to the threads that the oldest have just freed.
      open.reversed().forEach(batch -> batch.cancel.run());
    }
  }
}
