package io.cusinart.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the thread that writes the logs of a service. */
@Timeout(30)
final class LogWriterTest {

  private static final byte[] ENTRY = new byte[100];

  private final PausableDisk disk = new PausableDisk(new SimulatedDisk(new Random(1)));
  private final LogWriter writer;
  private final LogStore store;

  LogWriterTest() throws IOException {
    LogJournal journal =
        LogJournal.open(disk, new LogJournal.Settings("a", 65_536, InstantSource.system()));
    writer = new LogWriter(journal, "test");
    store = new LogStore(journal, writer);
    writer.start();
  }

  @AfterEach
  void end() {
    disk.release();
    store.close();
  }

  private static CompletableFuture<Optional<RuntimeFailure>> sync(AppendLog log) {
    var result = new CompletableFuture<Optional<RuntimeFailure>>();
    log.sync(result::complete);
    return result;
  }

  private static Optional<RuntimeFailure> resultOf(
      CompletableFuture<Optional<RuntimeFailure>> result) throws Exception {
    return result.get(10, TimeUnit.SECONDS);
  }

  @Test
  void exhaustedHeapIsReportedAndLaterRequestsAreAnswered() throws Exception {
    AppendLog log = store.open("first");
    var reported = new CompletableFuture<Throwable>();
    log.sync(_ -> {
      Thread.currentThread().setUncaughtExceptionHandler((_, error) -> reported.complete(error));
      throw new OutOfMemoryError("simulated");
    });

    assertThat(resultOf(sync(log))).isEmpty();
    assertThat(reported).isCompletedWithValueMatching(OutOfMemoryError.class::isInstance);
  }

  /** Turns red when an operation is confirmed before it is on the disk. */
  @Test
  void operationsOfAllLogsThatArriveDuringAnFsyncShareTheNextOne() throws Exception {
    AppendLog first = store.open("first");
    disk.hold();
    var _ = first.append(ENTRY);
    var done = sync(first);
    disk.awaitForce();
    var others = new ArrayList<CompletableFuture<Optional<RuntimeFailure>>>();
    for (int i = 0; i < 50; i++) {
      AppendLog log = store.open("log " + i);
      var _ = log.append(ENTRY);
      others.add(sync(log));
    }
    assertThat(done).isNotDone();
    long before = disk.forces();
    disk.release();

    assertThat(resultOf(done)).isEmpty();
    for (var each : others) {
      assertThat(resultOf(each)).isEmpty();
    }
    assertThat(disk.forces() - before).as("fsyncs").isLessThanOrEqualTo(3);
  }

  /** Turns red when writing continues after a failed fsync. */
  @Test
  void everySyncAfterAFailedFsyncReportsIt() throws Exception {
    AppendLog log = store.open("one");
    var _ = log.append(ENTRY);
    assertThat(resultOf(sync(log))).isEmpty();
    disk.simulated().failForceAfter(0);
    var _ = log.append(ENTRY);
    var failed = resultOf(sync(log));
    disk.simulated().failForceAfter(Long.MAX_VALUE);
    long forces = disk.forces();

    assertThat(failed)
        .hasValueSatisfying(failure ->
            assertThat(failure)
                .isInstanceOf(RuntimeFailure.Indeterminate.class)
                .hasMessageContainingAll("Input/output error", "restart this node"));
    assertThat(store.problem()).contains(failed.orElseThrow().getMessage());
    var _ = log.append(ENTRY);
    assertThat(resultOf(sync(log))).isEqualTo(failed);
    assertThat(resultOf(sync(store.open("two")))).isEqualTo(failed);
    assertThat(disk.forces()).isEqualTo(forces);
    assertThat(log.read(1, 1_000)).hasSize(3);
  }

  /** Turns red when the operations are lost that have arrived while the disk was full. */
  @Test
  void operationsThatArriveWhileTheDiskIsFullAreWrittenLater() throws Exception {
    AppendLog log = store.open("one");
    assertThat(resultOf(sync(log))).isEmpty();
    synchronized (disk.simulated()) {
      disk.simulated().holdAtMost(disk.simulated().used());
    }
    Optional<RuntimeFailure> result;
    do {
      var _ = log.append(new byte[10_000]);
      result = resultOf(sync(log));
    } while (result.isEmpty());
    assertThat(result)
        .hasValueSatisfying(failure ->
            assertThat(failure)
                .isInstanceOf(RuntimeFailure.Unavailable.class)
                .hasMessageContainingAll("needs 80 KiB", "make room"));
    assertThat(store.problem()).contains(result.orElseThrow().getMessage());
    var _ = log.append(ENTRY);
    synchronized (disk.simulated()) {
      disk.simulated().holdAtMost(Long.MAX_VALUE);
    }

    await("a retry without a call").until(() -> store.problem().isEmpty());
    assertThat(resultOf(sync(log))).isEmpty();
    long next = log.next();
    store.close();
    LogJournal again =
        LogJournal.open(disk, new LogJournal.Settings("a", 65_536, InstantSource.system()));
    assertThat(again.catalog().log(1).orElseThrow().next()).isEqualTo(next);
  }

  /** Turns red when the entries that wait for the disk are not limited. */
  @Test
  void entriesAreRejectedWhenTooManyBytesWaitForTheDisk() throws Exception {
    AppendLog log = store.open("one");
    assertThat(resultOf(sync(log))).as("the log's name no longer waits").isEmpty();
    disk.hold();
    byte[] large = new byte[LogRecord.MAX_ENTRY_BYTES / 2];
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 20; i++) {
                var _ = log.append(large);
              }
            })
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContainingAll("64 MiB", "[test]");
    assertThat(log.next()).isEqualTo(9);
    disk.release();

    assertThat(resultOf(sync(log))).isEmpty();
    assertThat(log.append(large)).isEqualTo(9);
  }

  @Test
  void failingCallbackDoesNotStopTheWriter() throws Exception {
    AppendLog log = store.open("one");
    log.sync(_ -> {
      throw new IllegalStateException("a mistake of the caller");
    });

    assertThat(resultOf(sync(log))).isEmpty();
  }
}
