package io.cusinart.core.support.mailbox;

import java.util.concurrent.CompletableFuture;

/** The scheduler of a simulated node, on which code must use no threads or sockets of its own. */
public interface SimulatedTime {

  /** Returns a future that runs the simulation while a caller waits for it. */
  <T> CompletableFuture<T> newFuture();
}
