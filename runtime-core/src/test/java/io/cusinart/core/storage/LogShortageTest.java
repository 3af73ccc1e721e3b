package io.cusinart.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.storage.files.FileOpenException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the logs of a service while space, descriptors or memory are scarce. */
final class LogShortageTest {

  private static final int SEGMENT = 128 * 1_024;

  private static final class ScarceDisk extends MemoryDisk {

    boolean lacksDescriptors;
    int wholeReads;

    ScarceDisk(AtomicLong freeBytes) {
      super(freeBytes);
    }

    private static IOException shortage(String name) {
      return new FileSystemException(name, null, "Too many open files");
    }

    @Override
    public synchronized byte[] read(String name) throws IOException {
      wholeReads++;
      return super.read(name);
    }

    @Override
    public synchronized void read(String name, long position, ByteBuffer target)
        throws IOException {
      if (lacksDescriptors) {
        throw shortage(name);
      }
      super.read(name, position, target);
    }

    @Override
    public synchronized void write(String name, long position, ByteBuffer bytes)
        throws IOException {
      if (lacksDescriptors) {
        throw new FileOpenException(shortage(name));
      }
      super.write(name, position, bytes);
    }
  }

  private final ScarceDisk disk = new ScarceDisk(new AtomicLong(10L * SEGMENT));
  private LogWriter writer;
  private LogStore store;

  LogShortageTest() throws IOException {
    open();
  }

  private void open() throws IOException {
    LogJournal journal =
        LogJournal.open(disk, new LogJournal.Settings("a", SEGMENT, InstantSource.system()));
    writer = new LogWriter(journal, "test");
    store = new LogStore(journal, writer);
  }

  private Optional<RuntimeFailure> append(AppendLog log, int bytes) {
    var _ = log.append(new byte[bytes]);
    var result = new ArrayList<Optional<RuntimeFailure>>();
    log.sync(result::add);
    assertThat(writer.writeNext()).isTrue();
    return result.getFirst();
  }

  @Test
  void logsThatHaveFilledTheDiskCanRecordDeletionsAfterARestart() throws IOException {
    assertThat(append(store.open("still"), 1)).isEmpty();
    AppendLog log = store.open("large");
    while (append(log, 100).isEmpty()) {
      assertThat(disk.freeBytes()).isNotNegative();
    }

    open();
    log = store.open("large");
    assertThat(append(log, 100)).isEmpty();
    log.truncateBefore(log.next());
    for (int i = 0; i < 5; i++) {
      assertThat(append(log, 100)).isEmpty();
    }

    assertThat(disk.freeBytes()).isGreaterThan(7L * SEGMENT);
    open();
    assertThat(store.open("still").read(1, 100)).hasSize(1);
  }

  @Test
  void readsAndWritesResumeAfterAShortageOfDescriptors() {
    AppendLog log = store.open("log");
    assertThat(append(log, 100_000)).isEmpty();
    disk.lacksDescriptors = true;

    assertThat(append(log, 1)).containsInstanceOf(RuntimeFailure.Unavailable.class);
    assertThatThrownBy(() -> log.read(1, 1)).isInstanceOf(RuntimeFailure.Unavailable.class);

    disk.lacksDescriptors = false;
    assertThat(append(log, 1)).isEmpty();
    assertThat(log.read(1, 200_000)).hasSize(3);
  }

  @Test
  void cleaningReadsNoWholeSegmentAndOutlastsAShortageOfDescriptors() {
    assertThat(append(store.open("still"), 1)).isEmpty();
    AppendLog log = store.open("growing");

    for (int i = 0; i < 100; i++) {
      disk.lacksDescriptors = true;
      assertThat(append(log, 20_000)).isPresent();
      disk.lacksDescriptors = false;
      assertThat(append(log, 1)).isEmpty();
      log.truncateBefore(log.next());
    }

    assertThat(disk.wholeReads).isZero();
    assertThat(disk.names()).hasSizeLessThan(4);
  }
}
