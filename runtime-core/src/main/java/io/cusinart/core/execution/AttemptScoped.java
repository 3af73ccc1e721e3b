package io.cusinart.core.execution;

import io.cusinart.core.services.Registration;

/**
 * A service that hands out resources, such as streams, which must not outlive the attempt of the
 * task that has opened them. Thread-safe.
 */
public interface AttemptScoped {

  /**
   * Returns the object that one attempt gets from {@code TaskContext.service}. It has the type of
   * the service, and is closed when the attempt ends.
   */
  Registration openScope();

  /**
   * Tells the object of an attempt that the body of a task has ended, on its thread and before its
   * result is sent. An attempt may run several tasks in turn. May block.
   *
   * @param completed whether the body has returned, and was not cancelled
   */
  default void onTaskEnd(boolean completed) {}
}
