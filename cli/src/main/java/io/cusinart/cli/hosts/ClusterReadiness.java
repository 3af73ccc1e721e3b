package io.cusinart.cli.hosts;

import io.cusinart.api.NodeState;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides from the status of a cluster whether a rollout may continue. Pure.
 *
 * @param status the cluster as one node sees it
 */
record ClusterReadiness(Status status) {

  /** With fewer nodes, a restart interrupts the shards in any case. */
  private static final int MIN_REDUNDANT_NODES = 3;

  private Optional<NodeLine> lineOf(String node) {
    return status.nodes().stream()
        .filter(
            line -> line.node().id().value().equals(node) && line.node().state() == NodeState.UP)
        .findFirst();
  }

  boolean isUp(String node) {
    return lineOf(node).isPresent();
  }

  /** Returns the reason why one of these nodes has not completed its start. */
  Optional<String> findUnstarted(List<String> nodes) {
    return findObstacle(
        nodes, issue -> issue.blocking() && issue.check().matches("start|member|shards-.*"));
  }

  /**
   * Returns the reason why a node must not be restarted now: another node is missing or not ready,
   * or a shard is not complete.
   */
  Optional<String> findObstacleToRestart(String node, List<String> all) {
    boolean redundant = all.size() >= MIN_REDUNDANT_NODES;
    return findObstacle(
        all.stream().filter(each -> !each.equals(node)).toList(),
        issue -> issue.blocking() || (redundant && issue.check().startsWith("shards-")));
  }

  private Optional<String> findObstacle(List<String> nodes, Predicate<HealthIssue> matters) {
    for (String node : nodes) {
      Optional<NodeLine> line = lineOf(node).filter(each -> each.load() != null);
      if (line.isEmpty()) {
        return Optional.of(node + " is not up");
      }
      Optional<HealthIssue> issue = line.get().reasons().stream().filter(matters).findFirst();
      if (issue.isPresent()) {
        return Optional.of("%s reports: %s".formatted(node, issue.get().text()));
      }
    }
    return Optional.empty();
  }
}
