package io.cusinart.core;

import static io.cusinart.core.ResultCluster.PATIENCE;
import static io.cusinart.core.ResultCluster.on;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Shared;
import io.cusinart.api.TaskContext;
import io.cusinart.core.node.NodeControl;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.PeerId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The facts that real workers give their reconciler. */
@Tag("cluster")
@Tag("long")
final class NodeControlTest {

  private static NodeControl controlOf(ResultCluster cluster, int worker) {
    return cluster.workers.nodes().get(worker - 1).services().service(NodeControl.class);
  }

  @Test
  void onlyTheOriginalOfAResultIsALossAndOnlyUntilItIsReleased(@TempDir Path data) {
    try (var cluster = new ResultCluster(data, "")) {
      try (var result =
          cluster.engine.submitShared(
              (size, _) -> ResultCluster.noise(1, size), ResultCluster.LARGE, on(1))) {
        cluster
            .engine
            .submit((Shared<byte[]> bytes, TaskContext _) -> bytes.get().length, result, on(2))
            .join();

        assertThat(controlOf(cluster, 1).previewLoss())
            .singleElement()
            .asString()
            .contains("shared results");
        assertThat(controlOf(cluster, 2).previewLoss()).isEmpty();
      }
      await().atMost(PATIENCE).until(() -> controlOf(cluster, 1).previewLoss().isEmpty());
    }
  }

  @Test
  void healthIssuesAndLongBlockingTasksAreReported(@TempDir Path data) {
    try (var cluster = new ResultCluster(data, "")) {
      Cusinart first = cluster.workers.nodes().getFirst();
      HealthIssue issue = HealthIssue.warns("feed", "it lags");
      var _ = first.services().addHealthCheck("feed", () -> Optional.of(issue));
      DistributedComputation<Integer, Integer> endless =
          DistributedComputation.blocking((input, _) -> {
            new CountDownLatch(1).await();
            return input;
          });
      var task = cluster.engine.submit(endless, 0, on(1));

      await().atMost(PATIENCE).until(() -> controlOf(cluster, 1).countLongBlockingTasks() == 1);
      task.cancel();
      for (NodeControl each : List.of(controlOf(cluster, 1), controlOf(cluster, 2))) {
        await()
            .atMost(PATIENCE)
            .until(() -> each.healthIssuesOf(PeerId.of(first.self())).contains(issue));
      }
    }
  }
}
