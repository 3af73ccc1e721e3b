package io.cusinart.core.execution;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The waiting tasks of one priority, in a first-in, first-out queue for each program. Pure; not
 * thread-safe.
 *
 * <p>The program that occupies the fewest threads comes first. Among equal ones, the shorter task
 * does, but a task is passed only by as much run time of each other program as it needs itself
 * (self-clocked fair queueing). On a single thread, the programs take turns.
 */
final class ProgramQueues<E extends TaskQueue.Entry> {

  private static final long MIN_COST_NANOS = 1_000;

  /** Limits the time for which shorter tasks pass a long one. */
  private static final long MAX_COST_NANOS = 10_000_000_000L;

  private final class ProgramQueue {
    final LinkedHashSet<E> tasks = new LinkedHashSet<>();
    long program;
    long finishTag;
    long waitingNanos;
  }

  private final ThreadShares threads;

  /** Only queues with tasks. */
  private final List<ProgramQueue> queues = new ArrayList<>();

  /** An empty queue, which saves an allocation for each task while few wait. */
  private @Nullable ProgramQueue spare;

  private final ToLongFunction<E> cost;

  /** May overflow, so tags are compared by their difference. */
  private long virtualTime;

  /** Creates empty queues. {@code cost} returns the run time that a task adds to the backlog. */
  ProgramQueues(ThreadShares threads, ToLongFunction<E> cost) {
    this.threads = threads;
    this.cost = cost;
  }

  boolean isEmpty() {
    return queues.isEmpty();
  }

  private @Nullable ProgramQueue find(long program) {
    for (int i = 0; i < queues.size(); i++) {
      if (queues.get(i).program == program) {
        return queues.get(i);
      }
    }
    return null;
  }

  void add(E task) {
    ProgramQueue queue = find(task.program());
    if (queue == null) {
      queue = spare == null ? new ProgramQueue() : spare;
      spare = null;
      queue.program = task.program();
      queue.finishTag = finishTagOf(task);
      queues.add(queue);
    }
    queue.tasks.add(task);
    queue.waitingNanos += cost.applyAsLong(task);
  }

  private long finishTagOf(E task) {
    long nanos = threads.isDivisible() ? task.predictedNanos() : 0;
    return virtualTime + Math.clamp(nanos, MIN_COST_NANOS, MAX_COST_NANOS);
  }

  private ProgramQueue nextQueue() {
    ProgramQueue next = queues.getFirst();
    for (int i = 1; i < queues.size(); i++) {
      ProgramQueue each = queues.get(i);
      int more = threads.threadsOf(each.program) - threads.threadsOf(next.program);
      if (more < 0 || (more == 0 && each.finishTag - next.finishTag < 0)) {
        next = each;
      }
    }
    return next;
  }

  /** Returns the next task, of which there must be one. */
  E peek() {
    return nextQueue().tasks.getFirst();
  }

  /** Removes and returns the next task, of which there must be one. */
  E removeNext() {
    ProgramQueue queue = nextQueue();
    E task = queue.tasks.removeFirst();
    virtualTime += Math.max(0, queue.finishTag - virtualTime);
    queue.finishTag = finishTagOf(task);
    countRemoval(queue, task);
    return task;
  }

  /** Removes a task. Returns false if it does not wait. */
  boolean remove(E task) {
    ProgramQueue queue = find(task.program());
    if (queue == null || !queue.tasks.remove(task)) {
      return false;
    }
    countRemoval(queue, task);
    return true;
  }

  private void countRemoval(ProgramQueue queue, E task) {
    queue.waitingNanos -= cost.applyAsLong(task);
    if (queue.tasks.isEmpty()) {
      queues.remove(queue);
      spare = queue;
    }
  }

  /** Returns the cost of the tasks of one program. */
  long waitingNanos(long program) {
    ProgramQueue queue = find(program);
    return queue == null ? 0 : queue.waitingNanos;
  }

  /** Computes the costs of all tasks again, and returns their sum. */
  long recalculateCosts() {
    queues.forEach(queue -> queue.waitingNanos = queue.tasks.stream().mapToLong(cost).sum());
    return queues.stream().mapToLong(queue -> queue.waitingNanos).sum();
  }
}
