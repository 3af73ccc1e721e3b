package io.cusinart.core.joining;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.settings.HostPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The addresses that a removed node asks for its cluster: the other workers and, for {@link
 * #KEEP_LOST_NANOS}, those that were lost. When an unstable network removes all nodes at once, each
 * of them first sees the others disappear; without the lost nodes it would form a cluster of its
 * own. Nodes that left on purpose are dropped immediately. Pure; not thread-safe.
 */
final class RejoinSeeds {

  /** Time for which lost nodes are remembered: longer than a removed node takes to terminate. */
  static final long KEEP_LOST_NANOS = 60_000_000_000L;

  private final HostPort self;
  private final Map<HostPort, Long> lost = new HashMap<>();
  private Map<HostPort, NodeState> seen = Map.of();

  /**
   * Creates the seeds for the node at the given address.
   *
   * @param remembered addresses known before it became a member; treated as lost until seen
   */
  RejoinSeeds(HostPort self, Collection<HostPort> remembered, long nowNanos) {
    this.self = self;
    remembered.forEach(each -> lost.put(each, nowNanos));
  }

  /** Records the nodes that are visible now and returns the addresses to ask. */
  List<HostPort> update(Collection<NodeInfo> nodes, long nowNanos) {
    var next = new HashMap<HostPort, NodeState>();
    for (NodeInfo node : nodes) {
      HostPort address = HostPort.of(node.address());
      if (node.worker() && !address.equals(self)) {
        // The list is sorted by name and state, so the incarnation in the best state comes first
        // for each address.
        next.putIfAbsent(address, node.state());
      }
    }
    seen.forEach((address, state) -> {
      if (state != NodeState.DRAINING) {
        lost.putIfAbsent(address, nowNanos);
      }
    });
    lost.keySet().removeAll(next.keySet());
    lost.values().removeIf(since -> nowNanos - since > KEEP_LOST_NANOS);
    seen = next;
    Set<HostPort> all = new HashSet<>(next.keySet());
    all.addAll(lost.keySet());
    return all.stream().sorted(Comparator.comparing(HostPort::toString)).toList();
  }
}
