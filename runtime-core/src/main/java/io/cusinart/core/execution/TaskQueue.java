package io.cusinart.core.execution;

import io.cusinart.api.Priority;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The waiting tasks of one depth in a worker pool, by priority. Pure; not thread-safe.
 *
 * <p>Each priority has a flow, which {@link ProgramQueues} divides among the programs. {@link
 * PriorityShares} decides which flow delivers the next task.
 *
 * <p>Both the number of tasks and the sum of their predicted run times are limited. An empty queue
 * accepts any task, even if its predicted run time exceeds the limit, because otherwise no node
 * would ever run the task.
 *
 * <p>A task whose turn has come, but which must wait for memory, is <i>deferred</i>: it counts
 * towards the limits, and others pass it. When it is resumed, it is the next to leave the queue.
 */
final class TaskQueue<E extends TaskQueue.Entry> {

  /** A waiting task. Its properties never change, and tasks are compared by identity. */
  interface Entry {

    /** Returns the priority. */
    Priority priority();

    /** Returns the predicted run time. */
    long predictedNanos();

    /** Returns the incarnation of the program on whose behalf the task runs. */
    long program();
  }

  /**
   * Minimum cost of a task, so that tasks with a predicted run time of 0 cannot keep all others
   * from running.
   */
  private static final long MIN_COST_NANOS = 1_000;

  private static final class PriorityFlow<E extends Entry> {
    final Priority priority;
    final ProgramQueues<E> waiting;
    long errorNanos;

    PriorityFlow(Priority priority, ProgramQueues<E> waiting) {
      this.waiting = waiting;
      this.priority = priority;
    }
  }

  private int maxTasks;
  private long maxNanos;
  private final PriorityFlow<E> high;
  private final PriorityFlow<E> normal;
  private final PriorityFlow<E> low;
  private final List<PriorityFlow<E>> flows;
  private final LinkedHashSet<E> deferred = new LinkedHashSet<>();
  private final LinkedHashSet<E> resumed = new LinkedHashSet<>();
  private final PriorityShares priorities;
  private int size;
  private long waitingNanos;

  /**
   * Creates an empty queue with limits for the number of tasks and the sum of their predicted run
   * times.
   */
  TaskQueue(int maxTasks, long maxNanos, ThreadShares threads, PriorityShares priorities) {
    this.priorities = priorities;
    this.maxTasks = maxTasks;
    this.maxNanos = maxNanos;
    this.high = new PriorityFlow<>(Priority.HIGH, new ProgramQueues<E>(threads, this::cost));
    this.normal = new PriorityFlow<>(Priority.NORMAL, new ProgramQueues<E>(threads, this::cost));
    this.low = new PriorityFlow<>(Priority.LOW, new ProgramQueues<E>(threads, this::cost));
    this.flows = List.of(high, normal, low);
  }

  /** Changes the limits. Waiting tasks stay, even beyond the new limits. */
  void setLimits(int newMaxTasks, long newMaxNanos) {
    maxTasks = newMaxTasks;
    maxNanos = newMaxNanos;
    waitingNanos = Stream.concat(deferred.stream(), resumed.stream()).mapToLong(this::cost).sum();
    // Recalculates the cost of the waiting tasks, which is capped by the limit that has changed.
    for (PriorityFlow<E> flow : flows) {
      waitingNanos += flow.waiting.recalculateCosts();
    }
  }

  private PriorityFlow<E> flowOf(Priority priority) {
    return switch (priority) {
      case HIGH -> high;
      case NORMAL -> normal;
      case LOW -> low;
    };
  }

  /**
   * Returns the predicted run time, but at most the limit, because an absurdly long prediction
   * would block its flow forever.
   */
  private long cost(Entry entry) {
    return clampCost(entry.predictedNanos());
  }

  private long clampCost(long nanos) {
    return Math.clamp(nanos, MIN_COST_NANOS, Math.max(MIN_COST_NANOS, maxNanos));
  }

  /**
   * Returns how much predicted run time must leave the queue before this task fits, or 0 if it fits
   * now.
   */
  long excessNanos(Entry entry) {
    return size == 0 ? 0 : Math.max(0, waitingNanos - maxNanos + cost(entry));
  }

  /** Tests if the queue has its maximum number of tasks. */
  boolean hasMaxTasks() {
    return size >= maxTasks;
  }

  /** Adds a task at the end of its flow if it fits. */
  boolean offer(E entry) {
    if (hasMaxTasks() || excessNanos(entry) > 0) {
      return false;
    }
    flowOf(entry.priority()).waiting.add(entry);
    size++;
    waitingNanos += cost(entry);
    return true;
  }

  /** Puts back a task that {@link #poll} has returned, until it is resumed. */
  void defer(E entry) {
    deferred.add(entry);
    size++;
    waitingNanos += cost(entry);
  }

  /** Lets a deferred task leave the queue. Returns false if it is not deferred. */
  boolean resume(E entry) {
    return deferred.remove(entry) && resumed.add(entry);
  }

  /**
   * Returns how many tasks may leave the queue. Resumed tasks always may, because they hold memory
   * for which others may wait.
   *
   * @param open whether the other tasks may leave, unless they are deferred
   */
  int ready(boolean open) {
    return open ? size - deferred.size() : resumed.size();
  }

  boolean hasResumed() {
    return !resumed.isEmpty();
  }

  /** Removes and returns the next task, or null if none waits or all are deferred. */
  @Nullable E poll() {
    if (!resumed.isEmpty()) {
      E first = resumed.removeFirst();
      countRemoval(first);
      return first;
    }
    PriorityFlow<E> next = nextFlow();
    if (next == null) {
      return null;
    }
    E entry = next.waiting.removeNext();
    countRemoval(entry);
    priorities.charge(next.priority, clampCost(cost(entry) + next.errorNanos));
    if (size == 0) {
      // The next tasks may be unrelated.
      next.errorNanos = 0;
    }
    return entry;
  }

  private @Nullable PriorityFlow<E> nextFlow() {
    PriorityFlow<E> next = null;
    for (PriorityFlow<E> flow : flows) {
      if (!flow.waiting.isEmpty()
          && (next == null || priorities.precedes(flow.priority, next.priority))) {
        next = flow;
      }
    }
    return next;
  }

  /** Returns the task that {@link #poll} would return, of which there must be one. */
  E peek() {
    return resumed.isEmpty()
        ? Objects.requireNonNull(nextFlow()).waiting.peek()
        : resumed.getFirst();
  }

  double weightOf(Priority priority) {
    return priorities.weightOf(priority);
  }

  /**
   * Corrects the charge for the next tasks of a flow by the error of this prediction. A charge in
   * arrears would stop the flow for long after many of its tasks have ended together.
   */
  void recordRun(Priority priority, long predictedNanos, long ranNanos) {
    flowOf(priority).errorNanos = clampCost(ranNanos) - clampCost(predictedNanos);
  }

  /** Removes a task. Returns false if it does not wait. */
  boolean remove(E entry) {
    boolean waited =
        flowOf(entry.priority()).waiting.remove(entry)
            || deferred.remove(entry)
            || resumed.remove(entry);
    if (waited) {
      countRemoval(entry);
    }
    return waited;
  }

  private void countRemoval(E entry) {
    size--;
    waitingNanos -= cost(entry);
  }

  /** Removes and returns all tasks. */
  List<E> drain() {
    resumed.addAll(deferred);
    deferred.clear();
    var all = new ArrayList<E>(size);
    for (E next = poll(); next != null; next = poll()) {
      all.add(next);
    }
    return all;
  }

  int size() {
    return size;
  }

  /** Returns the predicted run time of all waiting tasks. */
  long waitingNanos() {
    return waitingNanos;
  }

  /**
   * Returns the predicted run time of the tasks that are sure to run before a new one, which are
   * those of the same program and priority.
   */
  long aheadNanos(Entry entry) {
    return flowOf(entry.priority()).waiting.waitingNanos(entry.program());
  }
}
