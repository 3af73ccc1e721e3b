package io.cusinart.core.services;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The members of the cluster, through all incarnations of this node. Thread-safe. */
public interface Membership {

  /** Returns the members as this node sees them now. Never blocks. */
  MembershipView now();

  /**
   * Adds a listener. It is called at once and after every change, including the removal and the
   * return of this node; one call at a time, each with a later view. It must not block.
   */
  Registration onChange(Consumer<MembershipView> listener);

  /** A service's condition for a change of the cluster's size. */
  @FunctionalInterface
  interface ResizeBarrier {

    /**
     * Completes when this node has the copies of the service's data that make the change safe. If
     * the stage fails, operators see the message, and the barrier is asked again later. Must not
     * block.
     *
     * @param shrinking whether any one worker may be removed for good; otherwise one is added
     */
    CompletionStage<Void> whenReplicated(boolean shrinking);
  }

  /** Adds a barrier that all workers pass before a self-healing cluster changes its size. */
  default Registration beforeResize(ResizeBarrier barrier) {
    return () -> {};
  }
}
