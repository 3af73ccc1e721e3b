package io.cusinart.benchmarks.scale;

import io.cusinart.benchmarks.harness.MemberView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Decides from the views of all nodes whether a cluster has formed, and which nodes it has removed.
 * Nodes are identified by their ports. Thread-safe.
 *
 * <p>A node that is cut off drops all others from its view. So a node counts as removed only if
 * most of the others that listed it have dropped it, or if it has dropped itself.
 */
final class ClusterViews {

  private static final class Node {
    MemberView view = MemberView.EMPTY;
    final Set<Integer> listedBy = new HashSet<>();
    final Set<Integer> droppedBy = new HashSet<>();
  }

  private final Map<Integer, Node> nodes = new HashMap<>();
  private final Set<Integer> removed = new HashSet<>();

  /** Adds a node that is about to start. */
  synchronized void addNode(int port) {
    nodes.put(port, new Node());
  }

  /** Forgets a node that is about to leave, so that its removal and exit are not counted. */
  synchronized void forgetNode(int port) {
    nodes.remove(port);
  }

  /** Records the latest view of a node. */
  synchronized void recordView(int observer, MemberView view) {
    Node source = nodes.get(observer);
    if (source == null) {
      return;
    }
    if (source.view.members().contains(observer) && !view.members().contains(observer)) {
      // A removed node forgets all members, so its view is ignored.
      removed.add(observer);
    } else {
      nodes.forEach((port, node) -> {
        if (port != observer) {
          recordListing(port, node, observer, view.members().contains(port));
        }
      });
    }
    source.view = view;
  }

  private void recordListing(int port, Node node, int observer, boolean listed) {
    if (listed) {
      node.listedBy.add(observer);
      node.droppedBy.remove(observer);
    } else if (node.listedBy.contains(observer) && !removed.contains(observer)) {
      node.droppedBy.add(observer);
      if (2 * node.droppedBy.size() > node.listedBy.size()) {
        removed.add(port);
      }
    }
  }

  /** Records that the process of a node has ended. */
  synchronized void recordExit(int port) {
    if (nodes.containsKey(port)) {
      removed.add(port);
    }
  }

  /** Returns the number of nodes that see themselves as up. */
  synchronized int countJoined() {
    return (int)
        nodes.entrySet().stream()
            .filter(each -> each.getValue().view.up().contains(each.getKey()))
            .count();
  }

  /** Returns the number of nodes that see all nodes as up, and no other member. */
  synchronized int countSeeingAll() {
    var complete = new MemberView(nodes.keySet(), nodes.keySet());
    return (int) nodes.values().stream().filter(node -> node.view.equals(complete)).count();
  }

  /** Returns the number of nodes that were ever removed or have exited. */
  synchronized int countRemoved() {
    return removed.size();
  }
}
