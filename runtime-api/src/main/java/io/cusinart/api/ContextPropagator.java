package io.cusinart.api;

import java.util.Map;

/**
 * Carries the context of the submitting thread, such as a trace, to its tasks. Implementations must
 * be thread-safe.
 *
 * <p>A node uses the propagators of its {@code NodeHooks} and those that {@link
 * java.util.ServiceLoader} finds. The headers of all propagators of a node form one map, so each
 * should use names of its own. An exception of a propagator is logged, and does not fail the task.
 *
 * <p>A class that {@code ServiceLoader} finds must be public, with a public constructor without
 * parameters. One in a shipped build applies to the tasks of that build, so the workers need no
 * configuration. The nodes of the {@code cusinart} command capture no headers themselves.
 */
public interface ContextPropagator {

  /**
   * Returns the context of the calling thread as headers. Called on the submitting thread, once per
   * task or job. Names and values of all propagators together may take at most 8 KiB in UTF-8.
   */
  Map<String, String> capture();

  /**
   * Makes the headers the context of the calling thread. Called on the task's thread before each
   * attempt, or once for a batch of a job; the result is closed there afterwards. It is not called
   * for a task without headers.
   *
   * @param headers the headers of all propagators of the submitter; unmodifiable
   * @return the action that restores the thread's previous context
   */
  AutoCloseable restore(Map<String, String> headers, TaskContext task);
}
