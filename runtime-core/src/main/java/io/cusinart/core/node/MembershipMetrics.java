package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.Metrics;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/** The gauges of the cluster's members, as one node sees them. Stateless. */
final class MembershipMetrics {

  private MembershipMetrics() {}

  /** Adds the gauges, which last as long as the node. */
  static void register(Metrics metrics, Membership membership) {
    for (NodeState state : NodeState.values()) {
      DoubleSupplier workers = count(membership, node -> node.worker() && node.state() == state);
      String label = state.name().toLowerCase(Locale.ROOT);
      var _ = metrics.gauge("cusinart_workers", "Known workers", workers, "state", label);
    }
    DoubleSupplier expected = () -> membership.now().expectedWorkers();
    var _ = metrics.gauge("cusinart_workers_expected", "The setting cluster.size", expected);
    DoubleSupplier clients =
        count(membership, node -> !node.worker() && node.state() != NodeState.DOWN);
    var _ = metrics.gauge("cusinart_clients", "Members that run no tasks", clients);
  }

  private static DoubleSupplier count(Membership membership, Predicate<NodeInfo> filter) {
    return () -> (double) membership.now().nodes().stream().filter(filter).count();
  }
}
