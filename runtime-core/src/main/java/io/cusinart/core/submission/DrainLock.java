package io.cusinart.core.submission;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets one thread at a time drain a queue, without blocking the others. Every request is followed
 * by a drain that starts after it, either on the thread that holds the lock or on the drainer's.
 * Thread-safe.
 */
final class DrainLock {
  private final AtomicBoolean held = new AtomicBoolean();
  private final AtomicBoolean drainerWoken = new AtomicBoolean();
  private volatile boolean requested;
  private volatile Runnable drainer = () -> {};

  /** Sets the action that has {@link #drain} called soon. It must not block. */
  void setDrainer(Runnable newDrainer) {
    drainer = newDrainer;
  }

  /** Requests a drain. */
  void request() {
    if (!requested) {
      requested = true;
    }
    // The holder reads `requested` after it has released the lock, so one of both wakes the
    // drainer.
    if (!held.get()) {
      wakeDrainer();
    }
  }

  /** Drains now, or leaves a request to the thread that holds the lock. Called by the drainer. */
  void drain(Runnable drain) {
    drainerWoken.set(false);
    requested = true;
    drainAfter(() -> {}, drain);
  }

  /** Runs an action, and then serves the requests so far, unless another thread holds the lock. */
  void drainAfter(Runnable action, Runnable drain) {
    if (!held.compareAndSet(false, true)) {
      action.run();
      return;
    }
    try {
      action.run();
      if (requested) {
        requested = false;
        drain.run();
      }
    } finally {
      held.set(false);
      if (requested) {
        wakeDrainer();
      }
    }
  }

  private void wakeDrainer() {
    if (!drainerWoken.get() && drainerWoken.compareAndSet(false, true)) {
      drainer.run();
    }
  }
}
