package io.cusinart.core.internal.client;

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
    Path work = root.resolve("work");
    cluster(work.resolve("cusinart-data"), Integer.MAX_VALUE);
    assertThatThrownBy(() -> clusters.find(work)).hasMessageContaining("cusinart up --nodes 3");

    Path elsewhere = cluster(root.resolve("elsewhere"), alive);
    var _ = clusters.register(elsewhere);
    assertThat(clusters.find(work)).isEqualTo(elsewhere);
    assertThat(UpClusters.addressesIn(elsewhere)).containsExactly("127.0.0.1:1");

    Files.writeString(
        clusters.registry().resolve("1"), "" + cluster(root.resolve("second"), alive));
    assertThatThrownBy(() -> clusters.find(work)).hasMessageContaining("several clusters");
    Path here = cluster(work.resolve("cusinart-data"), alive);
    assertThat(clusters.find(work)).isEqualTo(here);
  }
}
