package io.cusinart.core.submission.routing;

import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.ExecutorRoute;

/**
 * A route to the worker pools of the submitter's own node. It bypasses the mailboxes of the
 * executor and of the submitter actor, because each mailbox would wake a thread. It is used as long
 * as the executor exists, even after the pools are closed, because these reject tasks themselves.
 *
 * @param replies receives the replies; called on the thread that produces the result
 */
record LocalRoute(WorkerPools pools, ReplySender replies) implements ExecutorRoute {

  @Override
  public void send(Request request) {
    pools.handleRequest(request, replies);
  }
}
