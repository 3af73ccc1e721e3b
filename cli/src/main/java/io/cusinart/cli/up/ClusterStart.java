package io.cusinart.cli.up;

import io.cusinart.core.support.text.ShellWords;
import io.cusinart.process.ProcessFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Follows the start of a local cluster, and announces when all nodes are up. Thread-safe. */
record ClusterStart(LocalClusterSupervisor supervisor, Path directory) {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /**
   * Waits for the nodes. If only some come up, they keep running, and the announcement follows when
   * the others have joined them. Blocks.
   *
   * @param timeout the longest time in which no further node comes up
   * @throws ProcessFailure if no node is up
   */
  void awaitNodes(Duration timeout) {
    try {
      supervisor.awaitAllUp(timeout);
    } catch (ProcessFailure incomplete) {
      if (supervisor.nodes().stream().noneMatch(ClusterStart::isUp)) {
        throw incomplete;
      }
      supervisor.printLine(
          incomplete.getMessage() + "; the others keep running, and `up` keeps trying");
    }
    announceWhenAllUp();
  }

  private void announceWhenAllUp() {
    List<NodeStatus> nodes = supervisor.nodes();
    if (!nodes.stream().allMatch(ClusterStart::isUp)) {
      supervisor.loop().runAfter(POLL_INTERVAL, this::announceWhenAllUp);
    } else if (nodes.size() == 1) {
      supervisor.printLine(
          "1 node is up; `cusinart status --dir %s` shows it"
              .formatted(ShellWords.quote(directory)));
    } else {
      supervisor.printLine(
          "%s nodes are up; `cusinart status --dir %s` shows them"
              .formatted(nodes.size(), ShellWords.quote(directory)));
    }
  }

  private static boolean isUp(NodeStatus node) {
    return node.state() == NodeStatus.State.UP;
  }
}
