package io.cusinart.files.internal.chunks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.storage.datadir.DiskSpace;
import io.cusinart.files.internal.directory.ChunkId;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The reserves that chunks leave on their disk. */
@Tag("cluster")
final class ChunkSpaceTest {

  private static final long MIB = 1 << 20;

  private static DiskSpace disk(long totalMib, long freeMib) {
    return new DiskSpace(totalMib * MIB, freeMib * MIB, freeMib * MIB);
  }

  @Test
  void chunksLeaveTheBytesOfTheLogIfTheDiskCanHaveThem() {
    assertThat(ChunkSpace.of(disk(600, 300), Optional.empty(), 0).freeBytes()).isEqualTo(270 * MIB);
    assertThat(ChunkSpace.of(disk(600, 300), Optional.empty(), 256 * MIB).freeBytes())
        .isEqualTo(14 * MIB);
    assertThat(ChunkSpace.of(disk(600, 286), Optional.empty(), 256 * MIB).describeShortage())
        .isEqualTo("chunks leave 286 MiB free, of which the commit log needs 256");
    assertThat(ChunkSpace.of(disk(200, 100), Optional.empty(), 256 * MIB).freeBytes())
        .isEqualTo(90 * MIB);
  }

  @Test
  void chunksLeaveATenthOfTheInodesOrTenThousand() {
    ChunkSpace full = ChunkSpace.of(disk(600, 500), Optional.of(new Inodes(900, 90)), 0);

    assertThat(full.freeBytes()).isZero();
    assertThat(full.describeShortage()).startsWith("90 inodes are free");
    assertThat(
            ChunkSpace.of(disk(600, 500), Optional.of(new Inodes(1 << 20, 10_001)), 0)
                .describeShortage())
        .isEmpty();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theInodesAreThoseThatStatShows(@TempDir Path directory) throws IOException {
    assumeTrue(Files.exists(Path.of("/usr/bin/stat")), "needs stat");
    Process stat = new ProcessBuilder("/usr/bin/stat", "-fc", "%c", directory.toString()).start();
    try (BufferedReader output = stat.inputReader()) {
      double total = Long.parseLong(output.readAllAsString().strip());

      // Some file systems derive the total from their free space, which changes.
      assertThat((double) Inodes.at(directory).map(Inodes::total).orElse(0L))
          .isBetween(total * 0.9, total * 1.1);
    }
    assertThat(Inodes.at(directory.resolve("absent"))).isEmpty();
  }

  @Test
  void aLogThatStartsLaterTakesItsReserveFromTheChunks(@TempDir Path parts) throws IOException {
    DiskSpace disk = DiskSpace.at(parts).orElseThrow();
    long nearlyAll = disk.total() - Math.min(1L << 30, disk.total() / 20) - 1;
    var reserve =
        new LogReserve(
            ConfigFactory.parseString("cusinart.log-service.min-free-space = " + nearlyAll),
            Optional.of(parts.resolve("files")));
    var chunks = new ChunkFiles(parts.resolve("files/chunks"), () -> {}, reserve);
    var copy = new ChunkStore.Copy(new ChunkId(8, 1, 2), ChunkStore.Stage.UPLOADING);
    chunks.seal(copy, 0, new byte[2]);

    Files.createDirectory(parts.resolve("log"));

    assertThatThrownBy(() -> chunks.seal(copy, 0, new byte[2]))
        .hasMessageContaining("the commit log needs");
  }
}
