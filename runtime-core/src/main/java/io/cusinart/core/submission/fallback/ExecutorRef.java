package io.cusinart.core.submission.fallback;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.transport.resumption.ChannelLink;

/**
 * An executor, and the route to it while it has no channel. The defaults are those of an executor
 * without an actor. Thread-safe and non-blocking.
 */
public interface ExecutorRef extends ExecutorRoute {

  /** Returns the route over a channel that has just opened. */
  ExecutorRoute routeOver(ChannelLink<Request, Reply> channel);

  /** Called when a channel is requested that continues no earlier one. */
  default void expectChannel() {}

  /** Sends the requests that wait for room in the channel. Must be called regularly. */
  default void sendHeld() {}

  /** Drops the requests that wait, because the executor is gone. */
  default void discard() {}

  /** Returns whether this is the executor of this node. */
  default boolean isLocal() {
    return false;
  }

  /** Asks for a channel. An answer, if any, goes to {@link ExecutorFallback.Listener#onOffer}. */
  default void requestOffer() {}

  /** Asks for a call of {@link ExecutorFallback.Listener#onTerminated} when the executor stops. */
  default void watch() {}

  /** Registers this node's own executor for the members that cannot find it by its profile. */
  default void register() {}
}
