package io.cusinart.core.services;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members of the cluster as one node sees them at one moment. Immutable.
 *
 * @param self this node in its latest incarnation
 * @param joined whether this node is a member; false between its removal and its return
 * @param nodes all known nodes, including this one
 * @param expectedWorkers number of workers that the operator has configured; 0 if unset
 */
public record MembershipView(
    PeerId self, boolean joined, List<NodeInfo> nodes, int expectedWorkers) {

  /** Copies the nodes. */
  public MembershipView {
    requireNonNull(self, "self");
    nodes = List.copyOf(nodes);
  }

  /** Returns the other workers that are members, suspected ones last. */
  public List<PeerId> others() {
    return otherWorkers()
        .sorted(Comparator.comparing(MembershipView::suspected))
        .map(PeerId::of)
        .toList();
  }

  /** Returns the worker or client with this incarnation; empty if it is unknown or down. */
  public Optional<PeerId> member(long incarnation) {
    return nodes.stream()
        .filter(node -> node.incarnation() == incarnation && node.state() != NodeState.DOWN)
        .map(PeerId::of)
        .findFirst();
  }

  private Stream<NodeInfo> otherWorkers() {
    return nodes.stream()
        .filter(each -> each.worker() && each.state() != NodeState.DOWN)
        .filter(each -> each.incarnation() != self.incarnation());
  }

  /**
   * Returns the other workers that are members and not suspected, in the same order as {@link
   * #others}.
   */
  public List<PeerId> trustedOthers() {
    return otherWorkers().filter(each -> !suspected(each)).map(PeerId::of).toList();
  }

  /**
   * Returns the number of workers that form a majority: more than half of the configured number, or
   * of the members if there are more.
   */
  public int majority() {
    return Math.max(expectedWorkers, others().size() + 1) / 2 + 1;
  }

  private static boolean suspected(NodeInfo node) {
    return node.state() == NodeState.SUSPECTED;
  }
}
