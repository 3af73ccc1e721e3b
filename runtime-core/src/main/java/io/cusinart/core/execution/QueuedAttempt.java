package io.cusinart.core.execution;

import io.cusinart.api.Priority;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.ActorHeader;

/** An attempt as the queue of a worker pool sees it. */
interface QueuedAttempt extends NestedQueue.Entry {

  /** Returns the request that this attempt carries out. */
  Request.RunTask task();

  @Override
  default Priority priority() {
    return task().priority();
  }

  @Override
  default long predictedNanos() {
    return task().predictedNanos();
  }

  @Override
  default long program() {
    return task().originOrNone().programOf(task().key().task());
  }

  @Override
  default boolean callsActor() {
    return task().callsActor();
  }

  @Override
  default boolean isBelowActor() {
    return ActorHeader.isBelowActor(task().originOrNone().headers());
  }
}
