package io.cusinart.core;

import io.cusinart.api.TaskId;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;

/** Reads the recordings that workers keep of their failed tasks. */
final class FailedTasks {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private FailedTasks() {}

  /** Returns the task file of a failed task. */
  static byte[] fetch(LocalCluster cluster, TaskId task) {
    String request = CommandJson.write(new ReplayCommands.Fetch(task.toString(), null, 0));
    for (Cusinart node : cluster.nodes()) {
      try (var worker = OperatorClient.of(node.self().address(), NodeSettings.defaults())) {
        var chunk =
            CommandJson.read(
                worker.query(ReplayCommands.SERVICE, ReplayCommands.FETCH, request, PATIENCE),
                ReplayCommands.Chunk.class);
        if (chunk.found()) {
          return chunk.bytes();
        }
      }
    }
    throw new AssertionError("no worker has " + task);
  }
}
