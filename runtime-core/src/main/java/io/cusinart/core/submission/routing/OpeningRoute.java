package io.cusinart.core.submission.routing;

import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.ExecutorRoute;

/** The route to an executor that has not answered yet. Tasks wait until it is replaced. */
enum OpeningRoute implements ExecutorRoute {
  INSTANCE;

  @Override
  public boolean accepts(int bytes) {
    return false;
  }

  @Override
  public boolean acceptsLater(int bytes) {
    return true;
  }

  @Override
  public String rejectionReason(int bytes) {
    return "its channel is being opened";
  }

  /** Drops the request: the executor has no attempt of this node, and a backlog is sent again. */
  @Override
  public void send(Request request) {}
}
