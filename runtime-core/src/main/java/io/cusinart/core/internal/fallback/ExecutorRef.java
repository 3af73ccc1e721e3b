package io.cusinart.core.internal.fallback;

import io.cusinart.core.submission.ExecutorRoute;

/** An executor, and the route to it while it has no channel. Thread-safe and non-blocking. */
public interface ExecutorRef extends ExecutorRoute {

  /** Returns whether this is the executor of this node. */
  boolean isLocal();

  /** Asks for a channel. An answer, if any, goes to {@link ExecutorFallback.Listener#onOffer}. */
  void requestOffer();

  /** Asks for a call of {@link ExecutorFallback.Listener#onTerminated} when the executor stops. */
  void watch();

  /** Registers this node's own executor for the members that cannot find it by its profile. */
  void register();
}
