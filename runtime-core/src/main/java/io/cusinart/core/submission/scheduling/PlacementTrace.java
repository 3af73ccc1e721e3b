package io.cusinart.core.submission.scheduling;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Placement;
import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.submission.placement.AvoidedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The data needed to explain a decision: the view on which it was based and the scores of the
 * candidates. Immutable. Small, because decisions share the view, and the reasons for ineligibility
 * are recomputed on request.
 */
public final class PlacementTrace {

  private final ClusterView view;
  private final TaskRequest request;
  private final Candidates drawn;
  private final boolean measured;
  private final String strategy;
  private final List<ScoredNode> scored;

  PlacementTrace(
      ClusterView view,
      TaskRequest request,
      Candidates drawn,
      boolean measured,
      String strategy,
      List<ScoredNode> scored) {
    this.view = view;
    this.request = request;
    this.drawn = drawn;
    this.measured = measured;
    this.strategy = strategy;
    this.scored = scored;
  }

  /** Returns whether the predicted run times rest on measurements. */
  boolean measured() {
    return measured;
  }

  TaskRequest request() {
    return request;
  }

  /** Returns the name of the strategy that chose the node. */
  public String strategy() {
    return strategy;
  }

  /** Returns the nodes that were scored, sorted by name. */
  public List<ScoredNode> scored() {
    return scored;
  }

  /**
   * Returns all nodes of the view in its order, each with a score, with a reason for ineligibility,
   * or with neither if it was not in the sample.
   */
  public List<Placement.Candidate> candidates() {
    var candidates = new ArrayList<Placement.Candidate>(view.nodes().size());
    for (NodeView node : view.nodes()) {
      candidates.add(new Placement.Candidate(node.info().id(), scoreOf(node.info()), vetoOf(node)));
    }
    return List.copyOf(candidates);
  }

  /** Returns the explanation of the decision for the chosen node. */
  public Placement explain(NodeId chosen) {
    return new Placement(chosen, strategy, candidates());
  }

  private Optional<Placement.Score> scoreOf(NodeInfo node) {
    for (ScoredNode each : scored) {
      if (each.node().equals(node)) {
        return Optional.of(each.score());
      }
    }
    return Optional.empty();
  }

  private Optional<String> vetoOf(NodeView node) {
    for (AvoidedNode avoided : drawn.avoided()) {
      if (avoided.incarnation() == node.info().incarnation()) {
        return Optional.of("is avoided, because " + avoided.reason());
      }
    }
    if (drawn.busy().contains(node)) {
      return Optional.of("has no free thread");
    }
    IneligibilityReason veto = IneligibilityReason.of(node, request);
    boolean eligible =
        veto == IneligibilityReason.NONE
            || (drawn.retried() && veto == IneligibilityReason.TRIED)
            || (veto == IneligibilityReason.HEAP_IN_USE && drawn.nodes().contains(node));
    return eligible ? Optional.empty() : Optional.of(veto.describe(node, request));
  }
}
