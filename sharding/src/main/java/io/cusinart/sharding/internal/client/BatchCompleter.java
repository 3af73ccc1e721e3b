package io.cusinart.sharding.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * Completes the calls of a batch in order on the calling thread, although their callbacks may
 * block. Thread-safe.
 *
 * <p>A thread for each call, or a timer for each batch, would be expensive. Instead, one watchdog
 * looks at the running batches. If a callback blocks, the calls behind it get a virtual thread
 * each.
 */
public final class BatchCompleter {

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

  /** The number of checks after which a callback that spins or computes counts as blocked too. */
  private static final int MAX_BUSY_CHECKS = 100;

  // Guarded by this object.
  private final Set<Batch> running = new HashSet<>();
  private boolean watching;

  /** Creates a completer, which has a thread only while batches are running. */
  public BatchCompleter() {}

  /** Runs the steps from 0 to {@code count - 1}. Some may still be running when this returns. */
  public void complete(int count, IntConsumer step) {
    var batch = new Batch(count, step);
    if (add(batch)) {
      Thread.ofVirtual().name("cusinart-callback-watchdog").start(this::watch);
    }
    try {
      batch.runInOrder();
    } finally {
      remove(batch);
    }
  }

  /** Returns true if the watchdog must be started. */
  private synchronized boolean add(Batch batch) {
    running.add(batch);
    boolean first = !watching;
    watching = true;
    return first;
  }

  private synchronized void remove(Batch batch) {
    running.remove(batch);
  }

  /** Returns the running batches. If there are none, the watchdog must end. */
  private synchronized List<Batch> batchesToCheck() {
    watching = !running.isEmpty();
    return new ArrayList<>(running);
  }

  private void watch() {
    List<Batch> batches;
    do {
      LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
      batches = batchesToCheck();
      for (Batch each : batches) {
        if (each.checkBlocked()) {
          remove(each);
          each.startRemainingSteps();
        }
      }
    } while (!batches.isEmpty());
  }

  private static final class Batch {
    private final Thread thread = Thread.currentThread();
    private final AtomicInteger next = new AtomicInteger();
    private final int count;
    private final IntConsumer step;

    // Used by the watchdog only.
    private int nextAtLastCheck = -1;
    private int checksWithoutProgress;

    Batch(int count, IntConsumer step) {
      this.count = count;
      this.step = step;
    }

    void runInOrder() {
      takeRemainingSteps(step);
    }

    void startRemainingSteps() {
      takeRemainingSteps(index -> Thread.startVirtualThread(() -> step.accept(index)));
    }

    private void takeRemainingSteps(IntConsumer action) {
      for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
        action.accept(i);
      }
    }

    boolean checkBlocked() {
      int now = next.get();
      checksWithoutProgress = now == nextAtLastCheck ? checksWithoutProgress + 1 : 0;
      nextAtLastCheck = now;
      boolean busy = thread.getState() == Thread.State.RUNNABLE;
      return checksWithoutProgress >= (busy ? MAX_BUSY_CHECKS : 1);
    }
  }
}
