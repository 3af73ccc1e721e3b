package io.cusinart.core.execution;

import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The boundary between the elements of a batch that have started and those that may still be
 * recalled. The first element is never recalled from a running batch. Thread-safe.
 */
final class BatchCursor {
  /** The duration of the element at a position. */
  record Timed(int position, long nanos) {}

  private int started = 1;
  private int limit;
  private @Nullable Runnable recallListener;
  private boolean deferring;
  private @Nullable IntConsumer deferredRecall;
  private volatile @Nullable Timed slowest;
  private volatile long resumedNanos;

  BatchCursor(int elements) {
    this.limit = elements;
  }

  /** Marks the element at this position as started. Returns false if there is none. */
  synchronized boolean start(int position) {
    if (position >= limit) {
      return false;
    }
    started = position + 1;
    return true;
  }

  /** Returns whether no element will follow the running one. */
  synchronized boolean isAtLast() {
    return started >= limit;
  }

  /** Sets an action that runs on a new thread after a recall, or removes it. */
  synchronized void setRecallListener(@Nullable Runnable listener) {
    recallListener = listener;
  }

  /** Returns the number of elements that have started. */
  synchronized int started() {
    return started;
  }

  /**
   * Cuts off the elements that have not started, if there are any. {@code confirm} receives the
   * number of the others under the lock, so that its reply precedes the last reply of the batch.
   */
  synchronized void truncate(IntConsumer confirm) {
    if (deferring) {
      deferredRecall = confirm;
      return;
    }
    if (started < limit) {
      limit = started;
      confirm.accept(started);
    }
    if (recallListener != null) {
      Thread.startVirtualThread(recallListener);
    }
  }

  /**
   * Makes recalls wait, because a child JVM may start elements without asking, or because their
   * keys are claimed. Returns the position behind the last element that may start.
   */
  synchronized int deferRecalls() {
    deferring = started < limit;
    return limit;
  }

  /** Carries out a recall that has waited, and lets later ones take effect at once. */
  synchronized void resumeRecalls() {
    IntConsumer confirm = deferredRecall;
    deferring = false;
    deferredRecall = null;
    if (confirm != null) {
      truncate(confirm);
    }
  }

  /** Records the duration of an element. Only one thread at a time may call this. */
  void recordTime(int position, long nanos) {
    Timed before = slowest;
    if (before == null || nanos > before.nanos()) {
      slowest = new Timed(position, nanos);
    }
  }

  /** Records the time at which the batch goes on with its next element. */
  void recordResumption(long nowNanos) {
    resumedNanos = nowNanos;
  }

  /** Returns the time at which the running element has started, unless it is the first one. */
  long resumedNanos() {
    return resumedNanos;
  }

  /** Returns the slowest element that has ended, if one has. */
  Optional<Timed> slowest() {
    return Optional.ofNullable(slowest);
  }
}
