package io.cusinart.healing.internal;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The workers that this node has seen as members. Every worker keeps them, so that a new leader
 * knows them too. Thread-safe.
 *
 * <p>A node that is not among them has never joined only if this incarnation has seen the cluster
 * complete, or has the names from one that has. Otherwise it may be a member on the other side of a
 * partition, or one that is away.
 *
 * <p>A platform may give a new node the name of one that the reconciler has just removed. That name
 * is forgotten until another incarnation joins. The reconciler removes one node for each change of
 * the size, so the majorities without it still overlap the earlier ones.
 */
public final class JoinedWorkers {

  /** A node that is still up so long after its removal was ordered again before it had to stop. */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

  private final Set<String> names = new HashSet<>();
  private final Map<String, PeerId> latest = new HashMap<>();
  private final Map<String, Long> removedNanos = new HashMap<>();
  private final Map<String, PeerId> forgotten = new HashMap<>();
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
      List<NodeInfo> workers =
          view.nodes().stream()
              .filter(each -> each.worker() && each.state() != NodeState.DOWN)
              .toList();
      workers.forEach(this::recordIncarnation);
      add(
          workers.stream().map(JoinedWorkers::nameOf).collect(Collectors.toSet()),
          view.expectedWorkers());
    }
  }

  private void recordIncarnation(NodeInfo worker) {
    PeerId peer = PeerId.of(worker);
    if (!peer.equals(latest.put(nameOf(worker), peer))) {
      removedNanos.remove(nameOf(worker));
      forgotten.remove(nameOf(worker));
    }
  }

  /** Records that the provisioner has accepted the removal of a node. */
  public synchronized void recordRemoval(String node, long nanos) {
    if (names.contains(node)) {
      removedNanos.put(node, nanos);
    }
  }

  /** Forgets the removed nodes that have left, and whose names are provisioned again. */
  public synchronized void forgetReused(
      Collection<String> provisioned, Map<String, NodeState> members, long nanos) {
    forgotten.keySet().retainAll(provisioned);
    for (String name : provisioned.stream().filter(removedNanos::containsKey).toList()) {
      if (!members.containsKey(name)) {
        Optional.ofNullable(latest.get(name)).ifPresent(peer -> forgotten.put(name, peer));
        names.remove(name);
        removedNanos.remove(name);
      } else if (members.get(name) == NodeState.UP
          && nanos - removedNanos.getOrDefault(name, nanos) > STOP_TIMEOUT.toNanos()) {
        removedNanos.remove(name);
      }
    }
  }

  /** Returns the incarnations that {@link #forgetReused} has forgotten, for the other workers. */
  public synchronized List<PeerId> listForgotten() {
    return List.copyOf(forgotten.values());
  }

  /** Forgets those of the leader's incarnations whose names have not joined again. */
  public synchronized void forget(List<PeerId> removed) {
    for (PeerId each : removed) {
      if (each.equals(latest.getOrDefault(each.id().value(), each))) {
        names.remove(each.id().value());
      }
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
    latest.keySet().retainAll(names);
    removedNanos.keySet().retainAll(names);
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
