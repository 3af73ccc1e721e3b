package io.cusinart.core.execution;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Priority;
import io.cusinart.core.settings.LaneSettings;
import io.cusinart.core.submission.placement.PoolRules;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Combines the pure parts of a {@link WorkerPool}, for simulations. Not thread-safe. */
final class ThreadlessPool<T extends PoolRules.Task> implements PoolRules<T> {

  private record Queued<T extends PoolRules.Task>(
      T task, Priority priority, long predictedNanos, long program, int depth)
      implements NestedQueue.Entry {
    Queued(T task) {
      this(task, task.priority(), task.predictedNanos(), task.program(), task.depth());
    }
  }

  private final WorkerPool.Size size;
  private final NestedQueue<Queued<T>> queue;
  private final TaskSlots<Queued<T>> slots;
  private final PoolGrowth growth = new PoolGrowth();
  private final Map<T, ThreadShares.Member> threads = new HashMap<>();
  private long ended;

  ThreadlessPool(WorkerPool.Size size, LaneSettings limits) {
    this.size = size;
    this.queue =
        new NestedQueue<>(size.queueBound(), limits.backlogBound().toNanos() * size.threads());
    this.slots = new TaskSlots<>(size.threads(), limits.maxWaiting(), queue);
    queue.threadShares().setPoolThreads(size.threads());
  }

  @Override
  public boolean offer(T task) {
    return queue.offer(new Queued<>(task));
  }

  @Override
  public boolean remove(T task) {
    return queue.remove(new Queued<>(task));
  }

  @Override
  public @Nullable T startNext() {
    Queued<T> next = slots.startNext();
    if (next == null) {
      return null;
    }
    ThreadShares.Member thread = queue.threadShares().newMember();
    thread.occupy(next.program());
    threads.put(next.task(), thread);
    return next.task();
  }

  @Override
  public void setWaiting(T task, boolean waiting) {
    ThreadShares.Member thread = requireNonNull(threads.get(task));
    if (waiting) {
      slots.release(new Queued<>(task));
      thread.release();
    } else {
      slots.reclaim(new Queued<>(task));
      thread.occupy(task.program());
    }
  }

  @Override
  public void endTask(T task, long ranNanos) {
    ended++;
    requireNonNull(threads.remove(task)).leave();
    slots.endTask();
    queue.recordRun(task.depth(), task.priority(), task.predictedNanos(), ranNanos);
  }

  @Override
  public void adaptSlots(int parked, long nowNanos) {
    var bodies = new PoolGrowth.Bodies(slots.running(), parked, 0, ended);
    slots.setSlots(growth.slotsFor(size, bodies, nowNanos));
  }

  @Override
  public int window() {
    return slots.window(0);
  }

  @Override
  public int idle() {
    return slots.idle();
  }

  @Override
  public int queued() {
    return queue.size();
  }
}
