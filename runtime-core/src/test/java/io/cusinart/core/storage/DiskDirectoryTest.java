package io.cusinart.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.storage.datadir.ExclusiveLock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files of a journal on a real file system. */
final class DiskDirectoryTest {

  private static final String FILE = "00000001.journal";

  @TempDir private Path folder;

  private DiskDirectory open() throws IOException {
    return DiskDirectory.open(
        folder.resolve("journal"),
        ExclusiveLock.tryLock(folder.resolve("journal.lock")).orElseThrow());
  }

  private static void write(DiskDirectory disk) throws IOException {
    disk.write(FILE, 0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
    disk.force(FILE);
  }

  /** Turns red when writes to a deleted file succeed. */
  @Test
  void writeFailsIfTheJournalFileWasRemovedOrReplaced() throws IOException {
    try (DiskDirectory disk = open()) {
      write(disk);
      Path file = folder.resolve("journal").resolve(FILE);
      Files.move(file, folder.resolve("away"));
      assertThatThrownBy(() -> write(disk))
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll(FILE, "was removed or replaced while the node runs");

      Files.write(file, new byte[] {4});
      assertThatThrownBy(() -> write(disk)).hasMessageContaining("was removed or replaced");
    }
  }

  @Test
  void unknownFreeSpaceOfAJournalCountsAsEnough() throws IOException {
    try (DiskDirectory disk = open()) {
      assertThat(disk.freeBytes()).isPositive();
      Files.delete(folder.resolve("journal"));
      assertThat(disk.freeBytes()).isPositive();
    }
  }

  /** Turns red when every failed write is reported as a full disk. */
  @Test
  void refusedWriteWithFreeSpaceIsReportedWithTheSystemsReason() {
    assertThat(DiskFullException.refused(4_096, 1 << 20, "the disk quota is used up").reason())
        .isEqualTo("no file can be created: the disk quota is used up");
    assertThat(DiskFullException.refused(4_096, 1_024, "the disk is full").reason())
        .contains("make room");
  }
}
