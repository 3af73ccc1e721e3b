package io.cusinart.core.submission;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.scheduling.ClusterView;
import io.cusinart.core.scheduling.NodeView;
import io.cusinart.core.scheduling.Outstanding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Builds the cluster view that placement reads from the members and their latest load reports. Only
 * the submitter actor updates it; {@link #view()} is thread-safe.
 */
public final class ClusterViewBuilder {

  /**
   * Changes of membership that affect pending tasks.
   *
   * @param trusted incarnations that were suspected and are up again
   * @param suspected incarnations that have just become suspected
   * @param draining incarnations that have just started to leave
   * @param gone incarnations that are down or no longer known
   */
  public record Changes(
      List<Long> trusted, List<Long> suspected, List<Long> draining, List<Long> gone) {

    static Changes none() {
      return new Changes(
          new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }
  }

  private record Reported(LoadReport report, long outstandingNanos) {}

  private final NodeId self;
  private final Outstanding outstanding;
  private final Map<Long, Reported> reports = new HashMap<>();
  private final Map<Long, NodeInfo> known = new HashMap<>();
  private final Map<Long, Long> roundTrips = new ConcurrentHashMap<>();
  private final Set<Long> ready = ConcurrentHashMap.newKeySet();
  private volatile ClusterView view = ClusterView.EMPTY;
  private volatile Set<Long> interrupted = Set.of();

  /** Creates a builder with an empty view for the node of this name. */
  public ClusterViewBuilder(NodeId self, Outstanding outstanding) {
    this.self = self;
    this.outstanding = outstanding;
  }

  /** Returns the current view. */
  public ClusterView view() {
    return view;
  }

  /** Replaces the members and returns the changes since the last call. */
  public Changes updateNodes(List<NodeInfo> nodes) {
    var changes = Changes.none();
    var fresh = new HashMap<Long, NodeInfo>();
    for (NodeInfo node : nodes) {
      fresh.put(node.incarnation(), node);
      note(node, stateOf(node.incarnation()), changes);
    }
    known.keySet().stream().filter(each -> !fresh.containsKey(each)).forEach(changes.gone()::add);
    known.clear();
    known.putAll(fresh);
    reports.keySet().retainAll(fresh.keySet());
    roundTrips.keySet().retainAll(fresh.keySet());
    ready.retainAll(fresh.keySet());
    rebuild();
    return changes;
  }

  private static void note(NodeInfo node, NodeState before, Changes changes) {
    if (node.state() == before) {
      return;
    }
    switch (node.state()) {
      case SUSPECTED -> changes.suspected().add(node.incarnation());
      case DOWN -> changes.gone().add(node.incarnation());
      case JOINING, UP, DRAINING -> {
        if (before == NodeState.SUSPECTED) {
          changes.trusted().add(node.incarnation());
        }
        if (node.state() == NodeState.DRAINING) {
          changes.draining().add(node.incarnation());
        }
      }
    }
  }

  /** Sets the workers that are probably alive even if they are suspected. */
  public void setInterrupted(Set<Long> workers) {
    interrupted = Set.copyOf(workers);
  }

  /** Returns the workers whose tasks wait for a new connection. Thread-safe. */
  Set<Long> interrupted() {
    return interrupted;
  }

  /** Records a load report. */
  public void updateLoad(LoadReport report) {
    long out = outstanding.nanosOn(report.incarnation());
    reports.put(report.incarnation(), new Reported(report, out));
    rebuild();
  }

  /** Records the round trip of a worker's latest health check. Thread-safe. */
  public void recordRoundTrip(long incarnation, long nanos) {
    roundTrips.put(incarnation, nanos);
  }

  /** Records that a worker has reported no blocking health issue. Thread-safe. */
  public void recordReady(long incarnation) {
    ready.add(incarnation);
  }

  /** Returns whether a worker has been ready since its start. Thread-safe. */
  boolean isReady(long incarnation) {
    return ready.contains(incarnation);
  }

  /** Passes on the round trips that were recorded since the last call, by incarnation. */
  void drainRoundTrips(BiConsumer<Long, Long> action) {
    roundTrips.forEach(action.andThen(roundTrips::remove));
  }

  /** Returns whether the node was a member at the last update. */
  public boolean isKnown(long incarnation) {
    return known.containsKey(incarnation);
  }

  /**
   * Records the capacity of a node that has not reported its load yet; until it does, it is treated
   * as idle.
   */
  public void updateCapacity(Fact.OfNode node) {
    if (known.containsKey(node.incarnation()) && !reports.containsKey(node.incarnation())) {
      updateLoad(
          new LoadReport(
              node.incarnation(),
              node.processors(),
              -1,
              0,
              node.heapMaxBytes(),
              0,
              0,
              0,
              0,
              0,
              0,
              null));
    }
  }

  /** Returns the name of a node, or a placeholder if the incarnation is unknown. Thread-safe. */
  public NodeId nameOf(long incarnation) {
    for (NodeView node : view.nodes()) {
      if (node.info().incarnation() == incarnation) {
        return node.info().id();
      }
    }
    return new NodeId("unknown-" + Long.toHexString(incarnation));
  }

  /** Returns the state of a node in the current view; an unknown node is down. Thread-safe. */
  NodeState stateOf(long incarnation) {
    for (NodeView node : view.nodes()) {
      if (node.info().incarnation() == incarnation) {
        return node.info().state();
      }
    }
    return NodeState.DOWN;
  }

  private void rebuild() {
    List<NodeView> nodes =
        known.values().stream()
            .sorted(Comparator.comparing(NodeInfo::id).thenComparingLong(NodeInfo::incarnation))
            .map(this::withLoad)
            .toList();
    Optional<NodeId> worker =
        nodes.stream()
            .map(NodeView::info)
            .filter(node -> node.worker() && node.id().equals(self))
            .map(NodeInfo::id)
            .findFirst();
    view = new ClusterView(nodes, worker);
  }

  private NodeView withLoad(NodeInfo node) {
    Reported reported = reports.get(node.incarnation());
    return reported == null
        ? new NodeView(node, Optional.empty(), 0)
        : new NodeView(node, Optional.of(reported.report()), reported.outstandingNanos());
  }
}
