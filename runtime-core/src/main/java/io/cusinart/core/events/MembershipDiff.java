package io.cusinart.core.events;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Compares successive lists of nodes and returns the events between them. Remembers the last list
 * and the latest incarnation of each name; otherwise pure. Not thread-safe.
 */
public final class MembershipDiff {

  /**
   * Maximum number of remembered names. When a node returns whose name was forgotten, it is
   * reported as new.
   */
  static final int MAX_NAMES = 10_000;

  private record Latest(long incarnation, boolean worker) {}

  private Map<Long, NodeInfo> last = Map.of();

  private final Map<String, Latest> incarnations =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Latest> eldest) {
          return size() > MAX_NAMES;
        }
      };

  /**
   * Returns the events since the last list.
   *
   * @param whySuspected describes the suspicions against an incarnation
   */
  public List<EventDetails> update(List<NodeInfo> nodes, LongFunction<String> whySuspected) {
    var found = new ArrayList<EventDetails>();
    var now = new HashMap<Long, NodeInfo>();
    nodes.forEach(node -> now.put(node.incarnation(), node));
    for (NodeInfo gone : last.values()) {
      if (!now.containsKey(gone.incarnation())) {
        found.add(departure(gone));
      }
    }
    for (NodeInfo node : nodes) {
      addChanges(last.get(node.incarnation()), node, whySuspected, found);
    }
    last = now;
    return found;
  }

  /**
   * Forgets the last list, so that the next nodes are reported as new. Names are remembered, so
   * returning nodes are still recognized.
   */
  public void forgetAll() {
    last = Map.of();
  }

  /** Tests if the latest node of this name, which may have left, is known to be a client. */
  public boolean isClient(String name) {
    Latest latest = incarnations.get(name);
    return latest != null && !latest.worker();
  }

  private static EventDetails departure(NodeInfo node) {
    return node.state() == NodeState.DRAINING
        ? of("left", node, "left the cluster")
        : of("removed", node, "was removed from the cluster");
  }

  private static EventDetails of(String kind, NodeInfo node, String what) {
    return new EventDetails(
        kind,
        node.id().value(),
        "%s %s (%016x at %s)".formatted(node.id(), what, node.incarnation(), node.address()));
  }

  private void addChanges(
      @Nullable NodeInfo before,
      NodeInfo node,
      LongFunction<String> whySuspected,
      List<EventDetails> found) {
    if (before == null) {
      Latest earlier =
          incarnations.put(node.id().value(), new Latest(node.incarnation(), node.worker()));
      found.add(
          earlier == null || earlier.incarnation() == node.incarnation()
              ? of("joined", node, node.worker() ? "joined" : "joined as a client")
              : of(
                  "back",
                  node,
                  "is back as a new incarnation, after %016x".formatted(earlier.incarnation())));
    }
    NodeState stateBefore = before == null ? NodeState.JOINING : before.state();
    if (stateBefore != node.state()) {
      found.add(of(stateBefore, node, whySuspected));
    }
  }

  private static EventDetails of(
      NodeState before, NodeInfo node, LongFunction<String> whySuspected) {
    return switch (node.state()) {
      case UP ->
          before == NodeState.SUSPECTED
              ? of("trusted", node, "is trusted again")
              : of("up", node, "is up");
      case SUSPECTED ->
          of("suspected", node, "is suspected: " + whySuspected.apply(node.incarnation()));
      case DRAINING -> of("draining", node, "drains: it accepts no new tasks and will leave");
      case DOWN -> of("down", node, "is down and can return only as a new incarnation");
      case JOINING -> of("idle", node, "no longer has an executor and gets no tasks");
    };
  }
}
