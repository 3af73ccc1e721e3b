package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.ReleasedFiles;
import io.cusinart.core.joining.client.UpClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterFileTest {

  @Test
  void bothReadersRefuseALaterVersion(@TempDir Path directory) throws IOException {
    var cluster = new ClusterFile(ProcessHandle.current().pid(), List.of());
    Path file = directory.resolve(ClusterFile.NAME);

    cluster.write(directory);
    ReleasedFiles.assertVersioned(
        file, () -> assertThat(ClusterFile.read(directory)).isEqualTo(cluster));
    cluster.write(directory);
    ReleasedFiles.assertVersioned(file, () -> UpClusters.readAddresses(directory));
    assertThat(new UpClusters(directory).runsIn(directory))
        .as("the search for clusters still sees it")
        .isTrue();
  }

  @Test
  void fileHasThePermissionsOfAnyNewFile(@TempDir Path directory) throws IOException {
    new ClusterFile(1, List.of()).write(directory);

    assertThat(Files.getPosixFilePermissions(directory.resolve(ClusterFile.NAME)))
        .isEqualTo(Files.getPosixFilePermissions(Files.createFile(directory.resolve("other"))));
  }
}
