package io.cusinart.api;

import io.cusinart.api.state.StateManager;
import java.time.Instant;

/**
 * The context of a running computation: its task, node, deadline and cancellation. Thread-safe.
 *
 * {@snippet id="ComputationsGuideTest-progress" :
 * DistributedComputation<Integer, Long> sum =
 *     (upTo, task) -> {
 *       long soFar = 0;
 *       for (int i = 1; i <= upTo && !task.cancelled(); i++) {
 *         if (i % 1_000_000 == 0) {
 *           task.progress((double) i / upTo, "at " + i);
 *         }
 *         soFar += i;
 *       }
 *       return soFar;
 *     };
 * }
 */
public interface TaskContext {

  /**
   * Returns the id of the task. It is the same for every attempt, so it can serve as an idempotency
   * key for side effects.
   */
  TaskId id();

  /** Returns the number of this attempt, from 1. */
  int attempt();

  /** Returns the node that runs this attempt. */
  NodeId node();

  /** Returns the deadline of the task, at which the running thread is interrupted. */
  Instant deadline();

  /**
   * Returns whether the task was cancelled or its deadline has passed. Long loops should check it
   * regularly.
   */
  boolean cancelled();

  /**
   * Reports the progress of the computation. Reports that come faster than ten per second may be
   * dropped.
   *
   * @param fraction completed part of the work, 0 to 1
   * @param note a few words for a person; cut after 200 characters
   */
  void progress(double fraction, String note);

  /**
   * Returns the engine of the node that runs this attempt, for submitting nested tasks.
   *
   * <p>A body may wait for the tasks that it submits here, in any way, in any number and nested up
   * to 1,000 levels deep: while it waits, other tasks run in its place. It must not wait for tasks
   * that others have submitted, nor hold a lock that other tasks need; either may block it until
   * its deadline. Threads started by the body submit through this engine as well.
   *
   * <p>If the body is cancelled or passes its deadline, its nested tasks are cancelled too. Nested
   * tasks that are still running when the body returns continue. A task that is retried submits its
   * nested tasks again.
   *
   * <p>Prefer {@code join} and {@code get} of a handle or its stages, which release the task's slot
   * in the pool immediately. The pool takes up to 20 ms to detect other waits, such as {@code
   * allOf}, latches and subscribers.
   *
   * <p>A nested task has the priority of its own options, and is not rejected because of full
   * queues. Tasks that a thread of the body submits through another engine count as top-level
   * tasks. Beyond the maximum depth, {@code submit} throws {@code RuntimeFailure.Invalid}.
   */
  ExecutionEngine engine();

  /**
   * Returns the cluster's replicated state, like {@code service(StateManager.class)}. A task may
   * run more than once, so its updates should be idempotent.
   */
  default StateManager state() {
    return service(StateManager.class);
  }

  /**
   * Returns the object of this type that a service provides on the node that runs this attempt,
   * such as the entities, the client of the key-value store, or a plugin's connection pool. All
   * tasks of the node share the object, so they must not close it. Blocks for up to a minute while
   * the service starts. The node's {@code NodeHooks} may add the objects of the application.
   *
   * <p>If this node lacks the object and the task lets the exception propagate, the task is started
   * again on the other workers in turn, and fails only if none has the object. A task whose
   * delivery allows only one start fails at once.
   *
   * @throws RuntimeFailure.Invalid if no service provides the type; the message says how to enable
   *     one
   * @throws RuntimeFailure.Unavailable if the service does not start in time
   */
  default <T> T service(Class<T> type) {
    throw new RuntimeFailure.Invalid(
        "this TaskContext has no %s; run the task on a node or in a TaskHarness"
            .formatted(type.getName()));
  }
}
