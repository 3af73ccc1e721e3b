package io.cusinart.core.node;

import io.cusinart.api.RuntimeFailure;

/**
 * Starts the incarnations of a node, one at a time. Both methods block until the cluster has
 * admitted the incarnation; an interrupt ends the wait. They throw {@link RuntimeFailure.Invalid}
 * if the settings are wrong, and {@link RuntimeFailure.Unavailable} if another attempt may succeed.
 */
interface IncarnationStarter {

  /** Starts the first incarnation for a program that waits for it. */
  Incarnation startFirst(Incarnation.StartTimeouts timeouts);

  /** Starts an incarnation for the {@link RejoinLoop}. */
  Incarnation startNext(Incarnation.StartTimeouts timeouts);
}
