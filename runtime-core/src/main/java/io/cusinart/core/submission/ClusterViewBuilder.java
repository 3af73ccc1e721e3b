package io.cusinart.core.submission;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.submission.scheduling.ClusterView;
import io.cusinart.core.submission.scheduling.NodeView;
import io.cusinart.core.submission.scheduling.Outstanding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Builds the cluster view that placement reads from the members and their latest load reports. Only
 * the submitter actor updates it; {@link #view()} is thread-safe.
 *
 * <p>Building a view takes time for each member. A large cluster therefore gets a new one only
 * after an eighth of its size in load reports, and at each sweep, so that a report has a constant
 * cost.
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

  /** A view, and its members by incarnation. */
  private record Snapshot(ClusterView view, Map<Long, NodeInfo> members) {}

  private static final int VIEWS_PER_ROUND = 8;

  private final NodeId self;
  private final Outstanding outstanding;

  /** The members with their latest reports, in the order of the view. */
  private final Map<Long, NodeView> loads = new LinkedHashMap<>();

  private final Map<Long, Long> roundTrips = new ConcurrentHashMap<>();
  private final Set<Long> retiring = ConcurrentHashMap.newKeySet();
  private volatile Snapshot snapshot = new Snapshot(ClusterView.EMPTY, Map.of());
  private volatile Set<Long> interrupted = Set.of();
  private volatile boolean childJvms;
  private Optional<NodeId> selfAsWorker = Optional.empty();
  private int unpublishedReports;

  /** Creates a builder with an empty view for the node of this name. */
  public ClusterViewBuilder(NodeId self, Outstanding outstanding) {
    this.self = self;
    this.outstanding = outstanding;
  }

  /** Returns the current view. */
  public ClusterView view() {
    return snapshot.view();
  }

  /** Replaces the members and returns the changes since the last call. */
  public Changes updateNodes(List<NodeInfo> nodes) {
    var changes = Changes.none();
    var fresh = new HashMap<Long, NodeInfo>();
    for (NodeInfo node : nodes) {
      fresh.put(node.incarnation(), node);
      note(node, stateOf(node.incarnation()), changes);
    }
    snapshot.members().keySet().stream()
        .filter(each -> !fresh.containsKey(each))
        .forEach(changes.gone()::add);
    replaceMembers(fresh.values());
    roundTrips.keySet().retainAll(fresh.keySet());
    retiring.retainAll(fresh.keySet());
    rebuild(fresh);
    return changes;
  }

  private void replaceMembers(Collection<NodeInfo> members) {
    List<NodeView> nodes =
        members.stream()
            .sorted(Comparator.comparing(NodeInfo::id).thenComparingLong(NodeInfo::incarnation))
            .map(this::withLoad)
            .toList();
    loads.clear();
    nodes.forEach(node -> loads.put(node.info().incarnation(), node));
    boolean worker = members.stream().anyMatch(node -> node.worker() && node.id().equals(self));
    selfAsWorker = worker ? Optional.of(self) : Optional.empty();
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

  /** Records that a worker has child JVMs. That stays true while all workers restart. */
  public void recordChildJvms() {
    childJvms = true;
  }

  /** Returns whether any worker has had child JVMs. Thread-safe. */
  boolean hasChildJvms() {
    return childJvms;
  }

  /** Records a load report, unless its node is no member. */
  public void updateLoad(LoadReport report) {
    NodeInfo node = snapshot.members().get(report.incarnation());
    if (node != null) {
      long out = outstanding.nanosOn(report.incarnation());
      loads.put(report.incarnation(), new NodeView(node, Optional.of(report), out));
      if (++unpublishedReports >= loads.size() / VIEWS_PER_ROUND) {
        rebuild(snapshot.members());
      }
    }
  }

  /** Includes all load reports so far in the view. */
  void publishLoads() {
    if (unpublishedReports > 0) {
      rebuild(snapshot.members());
    }
  }

  /** Records the round trip of a worker's latest health check. Thread-safe. */
  public void recordRoundTrip(long incarnation, long nanos) {
    roundTrips.put(incarnation, nanos);
  }

  /** Records for the next view whether a worker waits for its removal. Thread-safe. */
  public void recordRetiring(long incarnation, boolean isRetiring) {
    var _ = isRetiring ? retiring.add(incarnation) : retiring.remove(incarnation);
  }

  /** Passes on the round trips that were recorded since the last call, by incarnation. */
  void drainRoundTrips(BiConsumer<Long, Long> action) {
    roundTrips.forEach(action.andThen(roundTrips::remove));
  }

  /** Returns whether the node was a member at the last update. */
  public boolean isKnown(long incarnation) {
    return snapshot.members().containsKey(incarnation);
  }

  /**
   * Records the capacity of a node that has not reported its load yet; until it does, it is treated
   * as idle.
   */
  public void updateCapacity(Fact.OfNode node) {
    NodeView member = loads.get(node.incarnation());
    if (member != null && member.load().isEmpty()) {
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
    NodeInfo node = snapshot.members().get(incarnation);
    return node == null ? new NodeId("unknown-" + Long.toHexString(incarnation)) : node.id();
  }

  /** Returns the state of a node in the current view; an unknown node is down. Thread-safe. */
  NodeState stateOf(long incarnation) {
    NodeInfo node = snapshot.members().get(incarnation);
    return node == null ? NodeState.DOWN : node.state();
  }

  private void rebuild(Map<Long, NodeInfo> members) {
    unpublishedReports = 0;
    var view = new ClusterView(List.copyOf(loads.values()), selfAsWorker, retiring);
    snapshot = new Snapshot(view, members);
  }

  private NodeView withLoad(NodeInfo node) {
    NodeView before = loads.get(node.incarnation());
    return before == null
        ? NodeView.withoutReport(node)
        : new NodeView(node, before.load(), before.outstandingAtReportNanos());
  }
}
