package io.cusinart.core.execution;

import io.cusinart.core.services.Registration;
import java.util.Optional;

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
   * Gives up what was begun through this object and has not been finished, such as an object
   * without a commit. An attempt calls this after each of its tasks, and an actor or a node when it
   * is closed. Only the services of a node may block here.
   *
   * @return a message that names what is lost, and the fix; empty if nothing is
   */
  default Optional<String> abandonUnfinished() {
    return Optional.empty();
  }

  /** Calls {@link #abandonUnfinished} on all objects that have it, and returns the first loss. */
  static Optional<String> abandonAll(Iterable<?> objects) {
    Optional<String> first = Optional.empty();
    for (Object each : objects) {
      if (each instanceof AttemptScoped scoped) {
        Optional<String> lost = scoped.abandonUnfinished();
        first = first.isPresent() ? first : lost;
      }
    }
    return first;
  }
}
