package io.cusinart.core.execution;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The nodes that have left the cluster, so that the results of their tasks are no longer needed.
 * Only the most recent ones are remembered. Updated by one thread, read by any.
 *
 * <p>A node that was never listed does not count as departed, because its first task may arrive
 * before this node learns that it has joined.
 */
final class DepartedSubmitters {

  /**
   * Limit of remembered nodes, far above the number that may still have tasks on their way here.
   * Beyond it the node that left first is forgotten.
   */
  static final int MAX_REMEMBERED = 10_000;

  /** An immutable set that is replaced at each change. */
  private volatile Set<Long> departed = Set.of();

  private Set<Long> present = Set.of();

  /**
   * Updates the members. Returns the nodes that have left since the last call, because they are
   * down or no longer listed.
   */
  Set<Long> update(List<NodeInfo> nodes) {
    Set<Long> now =
        nodes.stream()
            .filter(node -> node.state() != NodeState.DOWN)
            .map(NodeInfo::incarnation)
            .collect(Collectors.toSet());
    var left = new HashSet<>(present);
    left.removeAll(now);
    present = now;
    if (left.isEmpty()) {
      return left;
    }
    var remembered = new LinkedHashSet<>(departed);
    remembered.addAll(left);
    while (remembered.size() > MAX_REMEMBERED) {
      remembered.removeFirst();
    }
    departed = remembered;
    return left;
  }

  /** Tests if this incarnation has left the cluster. */
  boolean contains(long incarnation) {
    return departed.contains(incarnation);
  }
}
