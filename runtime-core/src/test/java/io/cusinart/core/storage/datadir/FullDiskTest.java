package io.cusinart.core.storage.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.console.ConsoleServer;
import io.cusinart.core.storage.SmallDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the files that a node writes at each start, on a real file system that is full. */
@Tag("cluster")
final class FullDiskTest {

  @ParameterizedTest
  @ValueSource(ints = {0, 4_096})
  void nodeStartsWithoutFreeInodesOrBytes(int fileBytes, @TempDir Path folder) throws IOException {
    try (SmallDisk disk = SmallDisk.mount(folder, 1)) {
      Path data = folder.resolve("a");
      DataDirectory.open(data, "c", new NodeId("a")).close();
      var file = new AtomicFile(data.resolve("file"));
      file.replace(new byte[] {1});
      disk.fillWithFilesOf(fileBytes);

      try (var opened = DataDirectory.open(data, "c", new NodeId("a"));
          var _ = ConsoleServer.start(data, (_, _) -> ConfigurationView.done(List.of()))) {
        assertThat(opened.starts()).isEqualTo(1);
        file.replace(new byte[] {1});
        assertThatThrownBy(() -> file.replace(new byte[] {2}))
            .isInstanceOf(UncheckedIOException.class);
        assertThat(Files.readAllBytes(file.path())).containsExactly(1);
      }
    }
  }
}
