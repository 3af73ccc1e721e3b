package io.cusinart.core.submission;

import io.cusinart.core.submission.scheduling.CopyOnWriteLongMap;
import io.cusinart.core.submission.scheduling.Outstanding;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The predicted run time and number of this submitter's attempts on each node. Thread-safe. */
public final class OutstandingWork implements Outstanding {

  private static final class Sum implements Work {
    final AtomicLong nanos = new AtomicLong();
    final AtomicInteger tasks = new AtomicInteger();
    final AtomicInteger blockingTasks = new AtomicInteger();

    @Override
    public long nanos() {
      return Math.max(0, nanos.get());
    }

    @Override
    public int tasks() {
      return Math.max(0, tasks.get());
    }

    @Override
    public int blockingTasks() {
      return Math.max(0, blockingTasks.get());
    }
  }

  private final CopyOnWriteLongMap<Sum> sums = new CopyOnWriteLongMap<>();

  /** Adds an attempt of this predicted run time, which is 0 for a blocking task. */
  void add(long incarnation, long nanos) {
    Sum sum = sums.computeIfAbsent(incarnation, Sum::new);
    sum.nanos.addAndGet(nanos);
    sum.tasks.incrementAndGet();
    if (nanos == 0) {
      sum.blockingTasks.incrementAndGet();
    }
  }

  /** Removes an attempt. */
  void remove(long incarnation, long nanos) {
    Sum sum = sums.get(incarnation);
    if (sum != null) {
      sum.nanos.addAndGet(-nanos);
      sum.tasks.decrementAndGet();
      if (nanos == 0) {
        sum.blockingTasks.decrementAndGet();
      }
    }
  }

  /** Forgets a node that has left the cluster for good. */
  void forget(long incarnation) {
    sums.remove(incarnation);
  }

  @Override
  public Work on(long incarnation) {
    Sum sum = sums.get(incarnation);
    return sum == null ? Work.NOTHING : sum;
  }
}
