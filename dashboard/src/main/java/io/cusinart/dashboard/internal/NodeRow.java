package io.cusinart.dashboard.internal;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A node as the page lists it. Immutable.
 *
 * @param state a {@link io.cusinart.api.NodeState} in lower case; removed or left for a worker that
 *     is no longer a member
 * @param load null for a client, and for a worker without a current report
 * @param seen the time at which the node was last listed as a member
 */
record NodeRow(
    String name,
    String address,
    boolean worker,
    String state,
    List<String> labels,
    @Nullable LoadReport load,
    List<HealthIssue> issues,
    long seen) {

  static NodeRow of(OperatorReply.NodeLine line, long now) {
    NodeInfo node = line.node();
    String state = node.state().name().toLowerCase(Locale.ROOT);
    boolean reporting = node.worker() && (state.equals("up") || state.equals("draining"));
    return new NodeRow(
        node.id().value(),
        node.address(),
        node.worker(),
        state,
        node.labels().stream().sorted().toList(),
        reporting ? line.load() : null,
        line.reasons(),
        now);
  }

  boolean hasDeparted() {
    return state.equals("removed") || state.equals("left");
  }

  boolean wasDrained() {
    return state.equals("draining") || state.equals("left");
  }

  NodeRow asDeparted(boolean drained) {
    return new NodeRow(
        name,
        address,
        worker,
        drained || wasDrained() ? "left" : "removed",
        labels,
        null,
        List.of(),
        seen);
  }
}
