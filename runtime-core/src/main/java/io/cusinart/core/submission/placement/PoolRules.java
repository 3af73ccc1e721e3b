package io.cusinart.core.submission.placement;

import io.cusinart.api.Priority;
import org.jspecify.annotations.Nullable;

/**
 * The queue and the slots of a worker's pool without its threads, for simulations. Not thread-safe.
 *
 * @param <T> a task
 */
public interface PoolRules<T extends PoolRules.Task> {

  /** A task, which is compared by identity. */
  interface Task {
    /** Returns the priority. */
    Priority priority();

    /** Returns the predicted run time. */
    long predictedNanos();

    /** Returns the incarnation of the program on whose behalf the task runs. */
    long program();

    /** Returns the depth of nesting. */
    int depth();
  }

  /** Queues a task. Returns false if the queue is full. */
  boolean offer(T task);

  /** Removes a task from the queue. Returns false if it is not there. */
  boolean remove(T task);

  /** Gives a slot to the next task and returns it, or returns null if none may start. */
  @Nullable T startNext();

  /** Records that a running task begins or ends to wait for its nested tasks. */
  void setWaiting(T task, boolean waiting);

  /** Frees the slot of a task that does not wait. */
  void endTask(T task, long ranNanos);

  /** Lets the pool grow or shrink for this number of parked bodies. */
  void adaptSlots(int parked, long nowNanos);

  /** Returns how many tasks a submitter should keep here. */
  int window();

  /** Returns the number of slots that no task holds or waits for. */
  int idle();

  /** Returns the number of queued tasks. */
  int queued();
}
