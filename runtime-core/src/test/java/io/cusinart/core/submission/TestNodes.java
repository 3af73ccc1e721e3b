package io.cusinart.core.submission;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.protocol.Request;
import java.util.Collection;
import java.util.Set;

/** Nodes for tests. */
final class TestNodes {

  private TestNodes() {}

  static NodeInfo worker(String name, long incarnation, NodeState state) {
    return new NodeInfo(new NodeId(name), incarnation, "h:1", Set.of(), true, state);
  }

  /** Gives the workers so many threads that no task is held. */
  static void reportManyThreads(ClusterViewBuilder views, long... incarnations) {
    for (long incarnation : incarnations) {
      views.updateCapacity(new Fact.OfNode(incarnation, false, 10_000, 1L << 30));
    }
  }

  /** Returns a route that records all requests except reports of the backlog. */
  static ExecutorRoute recording(Collection<Request> sent) {
    return request -> {
      if (!(request instanceof Request.Backlog)) {
        sent.add(request);
      }
    };
  }
}
