package io.cusinart.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.storage.datadir.ExclusiveLock;
import io.cusinart.core.storage.files.FileOpenException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests files that cannot be opened for a while. A link to itself stands in for the cause. */
final class FileOpeningTest {

  private final Path folder;

  FileOpeningTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private void block(String name) throws IOException {
    Files.move(folder.resolve(name), folder.resolve("aside"));
    Files.createSymbolicLink(folder.resolve(name), folder.resolve(name));
  }

  private void unblock(String name) throws IOException {
    Files.delete(folder.resolve(name));
    Files.move(folder.resolve("aside"), folder.resolve(name));
  }

  @Test
  void treeReportsAFailureToOpenAndRemembersWhatIsNotForced() throws IOException {
    var tree = new FileTree(folder.resolve("tree"));
    tree.write("a/file", 0, ByteBuffer.allocate(1));
    tree.force("a/file");
    block("tree/a");

    assertThatThrownBy(() -> tree.force("a/file")).isInstanceOf(FileOpenException.class);
    assertThatThrownBy(tree::forceNames).isInstanceOf(FileOpenException.class);
    assertThatThrownBy(tree::forceNames).isInstanceOf(FileOpenException.class);

    unblock("tree/a");
    tree.forceNames();
  }

  @Test
  void journalDirectoryForcesItsNamesWithoutOpeningAFile() throws IOException {
    ExclusiveLock lock = ExclusiveLock.tryLock(folder.resolve("lock")).orElseThrow();
    try (var disk = DiskDirectory.open(folder.resolve("logs"), lock)) {
      block("logs");

      disk.forceNames();
      assertThatThrownBy(() -> disk.write("file", 0, ByteBuffer.allocate(1)))
          .isInstanceOf(FileOpenException.class);

      unblock("logs");
      disk.write("file", 0, ByteBuffer.allocate(1));
      assertThat(disk.names()).containsExactly("file");
    }
  }
}
