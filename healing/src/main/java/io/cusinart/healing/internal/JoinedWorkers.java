package io.cusinart.healing.internal;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.MembershipView;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The workers that this node has seen as members. Every worker keeps them, so that a new leader
 * knows them too. Thread-safe.
 *
 * <p>A node that is not among them has never joined only if this incarnation has seen the cluster
 * complete, or has the names from one that has. Otherwise it may be a member on the other side of a
 * partition, or one that is away.
 */
public final class JoinedWorkers {

  private final Set<String> names = new HashSet<>();
  private long incarnation;

  /** The highest size since the cluster was complete; 0 if it has not been. */
  private int peakSize;

  /** Adds the workers of a view. Those of an earlier incarnation are forgotten. */
  public synchronized void add(MembershipView view) {
    if (view.self().incarnation() != incarnation) {
      incarnation = view.self().incarnation();
      names.clear();
      peakSize = 0;
    }
    if (view.joined()) {
      add(
          view.nodes().stream()
              .filter(each -> each.worker() && each.state() != NodeState.DOWN)
              .map(JoinedWorkers::nameOf)
              .collect(Collectors.toSet()),
          view.expectedWorkers());
    }
  }

  private static String nameOf(NodeInfo node) {
    return node.id().value();
  }

  /**
   * Adds the present members. Former ones are forgotten when the size has gone down to the members.
   *
   * @param size the number of workers of the complete cluster; 0 if it is unknown
   */
  public synchronized void add(Set<String> members, int size) {
    if (size > 0 && members.size() >= size && (peakSize == 0 || size < peakSize)) {
      names.clear();
      peakSize = size;
    } else if (peakSize > 0) {
      peakSize = Math.max(peakSize, size);
    }
    names.addAll(members);
  }

  /** Returns the names for a leader that has started later; empty if they may be incomplete. */
  public synchronized List<String> list() {
    return peakSize == 0 ? List.of() : names.stream().sorted().toList();
  }

  /** Takes the lists of other workers, unless this one has seen the cluster complete. */
  public synchronized void adopt(Set<String> listed, int size) {
    if (peakSize == 0 && !listed.isEmpty()) {
      names.addAll(listed);
      peakSize = size;
    }
  }

  /** Returns those of the provisioned nodes that have certainly never joined. */
  public synchronized OpenOrders findOrders(Collection<String> provisioned) {
    List<String> open = provisioned.stream().filter(each -> !names.contains(each)).toList();
    return peakSize == 0 ? OpenOrders.UNKNOWN : new OpenOrders(Set.copyOf(open), names.size());
  }
}
