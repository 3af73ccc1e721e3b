package io.cusinart.sharding.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.storage.MemoryDisk;
import io.cusinart.core.storage.files.FileOpenException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that a file that cannot be opened counts neither as a failed fsync nor as damaged. */
final class FileIoTest {

  private final IOException shortage = new IOException("Too many open files");
  private final Queue<IOException> failures = new ArrayDeque<>();
  private final List<RuntimeException> fatal = new ArrayList<>();
  private final MemoryDisk disk =
      new MemoryDisk(new AtomicLong()) {
        @Override
        public void force(String name) throws IOException {
          if (!failures.isEmpty()) {
            throw failures.remove();
          }
        }
      };
  private final FileIo io = new FileIo(disk, new FileTable(), Runnable::run, fatal::add);

  @Test
  void onlyAFailedFsyncStopsTheReplica() throws IOException {
    List<String> files = List.of("a");
    failures.add(new FileOpenException(shortage));
    assertThatThrownBy(() -> io.force(files)).isInstanceOf(FileOpenException.class);
    io.force(files);
    assertThat(fatal).isEmpty();

    failures.add(new IOException("Input/output error"));
    assertThatThrownBy(() -> io.force(files)).hasMessage("Input/output error");
    assertThatThrownBy(() -> io.force(files)).isInstanceOf(ClosedChannelException.class);
    assertThat(fatal).hasSize(1);
  }

  @Test
  void checksumIsUnknownWithoutADescriptor() {
    FileChecksums.Content unopened =
        (_, _, _) -> {
          throw shortage;
        };

    assertThatThrownBy(
            () -> FileChecksums.matches(unopened, "a", new FileManifest.Entry("a", 1, 0)))
        .isInstanceOf(UncheckedIOException.class);
  }
}
