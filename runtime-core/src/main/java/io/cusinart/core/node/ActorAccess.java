package io.cusinart.core.node;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Access to the actor system of a node, for those of the runtime's modules that build on Pekko's.
 * Not intended for applications. Thread-safe.
 */
public interface ActorAccess {

  /**
   * Returns the access to the actor system behind these services.
   *
   * @throws IllegalArgumentException if they are not those of a node, but of a simulation
   */
  static ActorAccess of(KernelServices services) {
    if (services instanceof ActorAccess access) {
      return access;
    }
    throw new IllegalArgumentException(
        "%s has no actor system; use the services of a started node"
            .formatted(services.getClass().getSimpleName()));
  }

  /**
   * Returns the actor system of the current incarnation, which ends with it.
   *
   * @throws IllegalStateException on a thin client, and before the node has first joined
   */
  ActorSystem<?> actors();

  /** Returns whether the current incarnation has an actor system. A thin client has none. */
  default boolean hasActors() {
    return true;
  }

  /** Keeps the node from being ready until a step of its start has ended in any way. */
  default void delayReadiness(CompletionStage<?> step) {}

  /** Keeps tasks away from a node that is still starting until a step has ended, for up to 20 s. */
  default void delayTasks(CompletionStage<?> step) {}

  /**
   * Keeps the services of a stopping node running while a condition holds, for up to 20 s after its
   * tasks have ended. The condition must not block.
   */
  default Registration delayLeaving(BooleanSupplier needed) {
    return () -> {};
  }

  /** Tests if all nodes are being closed, so that none needs to take over this node's data. */
  default boolean isClusterClosing() {
    return false;
  }

  /** Registers a listener for the start and end of incarnations, and so of actor systems. */
  Registration onIncarnation(IncarnationListener listener);

  /** Returns a stage that completes when the node has ended for good. */
  CompletionStage<Void> whenEnded();

  /**
   * Returns the smallest heap limit of all workers, this one included. Workers that have not
   * reported their load yet are ignored.
   */
  long leastWorkerHeapBytes();
}
