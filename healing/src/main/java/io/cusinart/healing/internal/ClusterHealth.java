package io.cusinart.healing.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The conditions of the workers at one moment, by name. Immutable. */
public record ClusterHealth(Map<String, WorkerCondition> workers) {

  /** The health of a cluster of which only the reports are known. */
  public static final ClusterHealth UNKNOWN = new ClusterHealth(Map.of());

  private static final int MAX_DESCRIBED = 4;

  /** Copies the map. */
  public ClusterHealth {
    workers = Map.copyOf(workers);
  }

  /** Returns the condition of a worker. */
  public WorkerCondition of(String node) {
    return workers.getOrDefault(node, WorkerCondition.UNKNOWN);
  }

  /** Tests if a worker is not ready, or avoided. */
  public boolean isBroken(String node) {
    return of(node).findDefect().isPresent();
  }

  /** Tests if any worker is broken. */
  public boolean hasBroken() {
    return workers.keySet().stream().anyMatch(this::isBroken);
  }

  /** Tests if a worker has begun to restart itself, or has not yet returned from that. */
  public boolean hasPlannedRestart() {
    return workers.values().stream().anyMatch(WorkerCondition::reportsBegunRestart);
  }

  /** Returns a sentence for each of the first issues that affect the reconciler's decisions. */
  public List<String> describeIssues() {
    var lines = new ArrayList<String>();
    var sorted = new TreeMap<>(workers);
    sorted.forEach(
        (name, each) -> each.findDefect().ifPresent(text -> lines.add(name + " " + text)));
    sorted.forEach(
        (name, each) -> each.findPlannedRestart().ifPresent(text -> lines.add(name + ": " + text)));
    int omitted = lines.size() - MAX_DESCRIBED;
    if (omitted > 0) {
      lines.subList(MAX_DESCRIBED, lines.size()).clear();
      lines.add("`cusinart status` shows " + omitted + " more");
    }
    return lines;
  }

  /** Returns the reason why automatic shrinking must not remove this node. */
  public Optional<String> findObstacleToRemoving(String node) {
    return hasBroken()
        ? Optional.of("the cluster does not shrink while a node is not ready or avoided")
        : of(node).losses().stream().findFirst().map(loss -> node + " is kept because " + loss);
  }
}
