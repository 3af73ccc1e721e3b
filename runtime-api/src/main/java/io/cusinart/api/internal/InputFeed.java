package io.cusinart.api.internal;

import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of one job, which are added while it runs and may depend on its outcomes. Unlike an
 * iterator that blocks, an empty feed does not hold back those outcomes. The caller must limit how
 * many inputs it adds. Thread-safe.
 *
 * <p>A stream sends the added inputs at the latest when its caller has read all outcomes so far, so
 * that the inputs which follow from one batch can share the next.
 *
 * @param <I> an input
 */
public final class InputFeed<I> implements Iterable<I> {

  private final ArrayDeque<I> inputs = new ArrayDeque<>();
  private boolean finished;
  private @Nullable Runnable waiter;

  /** Creates an empty feed. */
  public InputFeed() {}

  /** Adds an input. Must not be called after {@link #finish}. */
  public void add(I input) {
    synchronized (this) {
      inputs.add(input);
    }
    wakeJob();
  }

  /** Lets the job end with the outcomes of the inputs so far. */
  public void finish() {
    synchronized (this) {
      finished = true;
    }
    wakeJob();
  }

  private void wakeJob() {
    Runnable wake;
    synchronized (this) {
      wake = waiter;
      waiter = null;
    }
    if (wake != null) {
      wake.run();
    }
  }

  /**
   * Tests if there is an input or the feed is finished, which the job must do before it calls
   * {@code hasNext}. If not, {@code wake} is run once when that may have changed.
   */
  public synchronized boolean isReady(Runnable wake) {
    boolean ready = finished || !inputs.isEmpty();
    waiter = ready ? null : wake;
    return ready;
  }

  /** Returns an iterator that removes the inputs, and never blocks. */
  @Override
  public Iterator<I> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        synchronized (InputFeed.this) {
          return !inputs.isEmpty();
        }
      }

      @Override
      public I next() {
        synchronized (InputFeed.this) {
          return inputs.removeFirst();
        }
      }
    };
  }
}
