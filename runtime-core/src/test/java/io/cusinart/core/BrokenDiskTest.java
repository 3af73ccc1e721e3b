package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.SharedResult;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.core.services.HealthIssue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A worker that cannot write its shared results to disk. */
@Tag("cluster")
@Tag("slow")
final class BrokenDiskTest {

  private static final int BYTES = 200_000;

  @Test
  void resultsAreStoredElsewhereAndTheWorkerWarnsUntilItsRepair(@TempDir Path data)
      throws IOException {
    try (var cluster = new ResultCluster(data, "max-memory = 64 KiB")) {
      String root = data.toString();
      // The first attempt breaks its own worker, wherever it is placed.
      SharedResult<byte[]> result =
          cluster.engine.submitShared(
              (size, task) -> {
                if (task.attempt() == 1) {
                  Files.createFile(Path.of(root, task.node().value(), "spilled-results"));
                }
                return new byte[size];
              },
              BYTES);

      assertThat(result.get()).hasSize(BYTES);
      List<Receipt.Attempt> attempts = Stages.join(result.task().outcome()).receipt().attempts();
      assertThat(attempts)
          .extracting(Receipt.Attempt::end)
          .containsExactly(Receipt.End.FAILED, Receipt.End.COMPLETED);

      NodeId name = attempts.getFirst().node();
      Cusinart broken =
          cluster.nodes().filter(each -> each.self().id().equals(name)).findFirst().orElseThrow();
      Options there = Options.DEFAULT.withTarget(Target.node(name.value()));
      assertThatThrownBy(() -> store(cluster, there))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("cannot be written to disk");
      await().atMost(ResultCluster.PATIENCE).until(() -> !issuesOf(broken).isEmpty());
      assertThat(issuesOf(broken)).noneMatch(HealthIssue::blocking);

      Files.delete(Path.of(root, name.value(), "spilled-results"));
      store(cluster, there);
      await().atMost(ResultCluster.PATIENCE).until(() -> issuesOf(broken).isEmpty());
    }
  }

  private static void store(ResultCluster cluster, Options options) {
    try (SharedResult<byte[]> result =
        cluster.engine.submitShared((size, _) -> new byte[size], BYTES, options)) {
      result.task().join();
    }
  }

  private static List<HealthIssue> issuesOf(Cusinart node) {
    return node.healthIssues().stream().filter(each -> each.check().equals("spill")).toList();
  }
}
