package io.cusinart.process.network;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** The state of a network link between two nodes: open or cut, and its delay. Thread-safe. */
final class NetworkLink {

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private boolean cut;
  private long delayNanos;

  /** Cuts the link. */
  void close() {
    change(true, delayNanos);
  }

  /** Restores the link, over which data that was held back then passes. */
  void open() {
    change(false, delayNanos);
  }

  /** Delays data that arrives from now on. */
  void slow(Duration delay) {
    change(cut, delay.toNanos());
  }

  private void change(boolean nowCut, long nowDelayNanos) {
    lock.lock();
    try {
      cut = nowCut;
      delayNanos = nowDelayNanos;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits for the delay and until the link is not cut. Blocks. */
  void awaitPassage() {
    long startNanos = System.nanoTime();
    lock.lock();
    try {
      // A change of the delay also applies to data that is already waiting.
      for (long remaining; (remaining = delayNanos - (System.nanoTime() - startNanos)) > 0; ) {
        changed.await(remaining, TimeUnit.NANOSECONDS);
      }
      while (cut) {
        changed.awaitUninterruptibly();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("the threads of a relay are never interrupted", e);
    } finally {
      lock.unlock();
    }
  }
}
