package io.cusinart.core.joining.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UpClustersTest {
  private static final String NODES =
      """
      [{"state": "up", "endpoints": {"node": "127.0.0.1:1"}}, {"state": "starting", "endpoints": {"node": "127.0.0.1:2"}}]
      """;

  private static Path cluster(Path directory, long pid) throws IOException {
    Files.writeString(
        Files.createDirectories(directory).resolve("cluster.json"),
        "{\"pid\": " + pid + ", \"nodes\": " + NODES + "}");
    return directory;
  }

  @Test
  void theClusterOfTheWorkingDirectoryPrecedesARegisteredOne(@TempDir Path root)
      throws IOException {
    var clusters = new UpClusters(root.resolve("registry"));
    long alive = ProcessHandle.current().pid();
    Path here = root.resolve("cusinart-data");
    ClusterFinder finder = clusters.finderIn(root);
    assertThatThrownBy(() -> UpClusters.seedsOf(finder.findUp(null)))
        .hasMessageContaining("cusinart up --nodes 3");
    assertThatThrownBy(() -> UpClusters.seedsOf(finder.findUp(here)))
        .hasMessageContaining("no node of " + here);
    cluster(here, Integer.MAX_VALUE);
    assertThatThrownBy(() -> UpClusters.seedsOf(finder.findUp(null)))
        .hasMessageContaining("an `up` that was killed");

    Path elsewhere = cluster(root.resolve("elsewhere"), alive);
    var _ = clusters.register(elsewhere);
    assertThat(finder.findUp(null).directory()).isEqualTo(elsewhere);
    assertThat(UpClusters.seedsOf(finder.findUp(null))).containsExactly("127.0.0.1:1");

    Files.writeString(
        clusters.registry().resolve("1"), "" + cluster(root.resolve("second"), alive));
    assertThatThrownBy(() -> finder.findUp(null)).hasMessageContaining("several clusters");
    cluster(here, alive);
    assertThat(finder.findUp(null).directory()).isEqualTo(here);
  }
}
