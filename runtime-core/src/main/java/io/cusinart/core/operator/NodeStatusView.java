package io.cusinart.core.operator;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.health.HealthReports;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.submission.ClusterViewBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The load and the health issues of every node, as far as this node knows them. Thread-safe. */
public final class NodeStatusView {

  private final ClusterViewBuilder views;
  private final HealthReports health;
  private final Supplier<CompletionStage<Void>> refresh;

  /**
   * Creates a view of the loads that placement uses and of the health that nodes report.
   *
   * @param refresh fetches the reports that are not current
   */
  public NodeStatusView(
      ClusterViewBuilder views, HealthReports health, Supplier<CompletionStage<Void>> refresh) {
    this.views = views;
    this.health = health;
    this.refresh = refresh;
  }

  /** Returns a stage that completes when the workers have reported, or after a short time. */
  CompletionStage<Void> refresh() {
    return refresh.get();
  }

  /**
   * Returns the status line of a node.
   *
   * @param self the incarnation of this node, whose health is read directly and not from a report
   */
  NodeLine lineOf(NodeInfo node, long self, Optional<String> version) {
    List<HealthIssue> issues =
        node.incarnation() == self
            ? health.own().reasons()
            : health.others().reasonsOf(node.incarnation());
    return new NodeLine(node, loadOf(node), issues, version.orElse(null));
  }

  private @Nullable LoadReport loadOf(NodeInfo node) {
    return views.view().nodes().stream()
        .filter(view -> view.info().incarnation() == node.incarnation())
        .flatMap(view -> view.load().stream())
        // Until a node has reported, placement assumes an idle node with an empty heap.
        .filter(load -> load.heapUsedBytes() > 0 || load.cpuLoad() >= 0)
        .findFirst()
        .orElse(null);
  }
}
