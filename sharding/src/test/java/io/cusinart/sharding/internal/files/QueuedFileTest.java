package io.cusinart.sharding.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.api.NodeId;
import io.cusinart.core.storage.Disk;
import io.cusinart.core.storage.MemoryDisk;
import io.cusinart.core.storage.NodeStorage;
import io.cusinart.core.storage.datadir.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checksums and the reads of files with queued writes, against plain arrays. */
final class QueuedFileTest {

  private static int checksumOf(byte[] bytes, int length) {
    var checksum = new CRC32C();
    checksum.update(bytes, 0, length);
    return (int) checksum.getValue();
  }

  @Test
  void restoredFileContinuesItsChecksumAndReadsItsQueue() throws IOException {
    var random = new Random(1);
    for (int run = 0; run < 200; run++) {
      byte[] content = new byte[random.nextInt(1, 100_000)];
      random.nextBytes(content);
      int length = random.nextInt(content.length);
      var disk = new MemoryDisk(new AtomicLong());
      disk.write("f", 0, ByteBuffer.wrap(content, 0, length));
      var table = new FileTable();
      table.restore(
          new FileManifest(
              List.of(new FileManifest.Entry("f", length, checksumOf(content, length)))));
      var io = new FileIo(disk, table, Runnable::run, _ -> {});
      while (length < content.length) {
        int added = random.nextInt(content.length - length + 1);
        table.append("f", ByteBuffer.wrap(content, length, added));
        length += added;
        if (random.nextInt(4) == 0) {
          io.writeQueued();
        }
        int from = random.nextInt(length + 1);
        byte[] read = new byte[random.nextInt(length - from + 1)];
        io.read("f", from, ByteBuffer.wrap(read), random.nextBoolean());

        assertThat(Arrays.mismatch(read, 0, read.length, content, from, from + read.length))
            .isEqualTo(-1);
        assertThat(table.entryOf("f"))
            .contains(new FileManifest.Entry("f", length, checksumOf(content, length)));
      }
      io.close();
      assertThat(table.queuedBytes()).isZero();
      assertThat(Arrays.equals(disk.read("f"), content)).isTrue();
    }
  }

  @Test
  void failedFsyncIsFatalAndIsNotRepeated() {
    var forced = new AtomicInteger();
    var disk =
        new MemoryDisk(new AtomicLong()) {
          @Override
          public void force(String name) throws IOException {
            throw new IOException("input/output error " + forced.incrementAndGet());
          }
        };
    var fatal = new ArrayList<RuntimeException>();
    var io = new FileIo(disk, new FileTable(), Runnable::run, fatal::add);

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> io.force(List.of("f"))).isInstanceOf(IOException.class);
    }

    assertThat(fatal).singleElement().asString().contains("input/output error 1");
    assertThat(forced).hasValue(1);
  }

  @Test
  void mappingsAreLimitedAndSurviveATruncation(@TempDir Path directory) throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self/maps")), "needs Linux");
    try (var data = DataDirectory.open(directory, "c", new NodeId("a"));
        var storage = NodeStorage.of(data, "test")) {
      Disk disk = storage.disk("files");
      var mappings = new FileMappings(disk);
      for (int i = 0; i < 200; i++) {
        disk.write("log/" + i, 10_000, ByteBuffer.wrap(new byte[] {(byte) i}));
        ByteBuffer read = ByteBuffer.allocate(1);
        assertThat(mappings.read("log/" + i, 10_000, read)).isTrue();
        assertThat(read.get(0)).isEqualTo((byte) i);
      }
      assertThat(mappedBelow(directory)).isEqualTo(64);

      Files.write(storage.directory().resolve("files/log/199"), new byte[0]);
      assertThat(mappings.read("log/199", 10_000, ByteBuffer.allocate(1))).isFalse();

      mappings.close();
      assertThat(mappedBelow(directory)).isZero();
    }
  }

  private static long mappedBelow(Path directory) throws IOException {
    String path = directory.toRealPath().toString();
    return Files.readAllLines(Path.of("/proc/self/maps")).stream()
        .filter(each -> each.contains(path))
        .count();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "../f", "/f", "a/b/c", "a/..", "f~"})
  void nameOutsideTheShardsFolderIsRefused(String name) {
    assertThatThrownBy(() -> new FileTable().append(name, ByteBuffer.allocate(1)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
