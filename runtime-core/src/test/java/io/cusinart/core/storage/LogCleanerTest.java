package io.cusinart.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.AppendLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the files of the logs do not grow for ever. */
final class LogCleanerTest {

  private static final int SEGMENT = 8_192;
  private static final byte[] ENTRY = "x".repeat(100).getBytes(StandardCharsets.UTF_8);

  private final SimulatedDisk disk = new SimulatedDisk(new Random(1));
  private LogWriter writer;
  private LogStore store;

  LogCleanerTest() {
    open();
  }

  private void open() {
    try {
      LogJournal journal =
          LogJournal.open(disk, new LogJournal.Settings("a", SEGMENT, InstantSource.system()));
      writer = new LogWriter(journal, "test");
      store = new LogStore(journal, writer);
    } catch (IOException broken) {
      throw new AssertionError(broken);
    }
  }

  private void write(AppendLog log, int count) {
    for (int i = 0; i < count; i++) {
      var _ = log.append(ENTRY);
    }
    log.sync(failure -> assertThat(failure).isEmpty());
    assertThat(writer.writeNext()).isTrue();
  }

  /**
   * Appends to a log whose older entries are removed, and returns the largest size of the files.
   */
  private long churn(AppendLog log, int rounds) {
    long largest = 0;
    for (int i = 0; i < rounds; i++) {
      write(log, 10);
      log.truncateBefore(log.next() - 5);
      largest = Math.max(largest, disk.used());
    }
    return largest;
  }

  /** Turns red when no entry is copied, or when files are not deleted. */
  @Test
  void filesOfAGrowingLogAreDeletedAlthoughOthersStandStill() {
    for (int i = 0; i < 10; i++) {
      write(store.open("still " + i), 5);
    }
    long largest = churn(store.open("growing"), 2_000);

    assertThat(largest).isLessThan(10L * SEGMENT);
    open();
    assertThat(store.open("still 3").read(1, 10_000)).hasSize(5).containsOnly(ENTRY);
  }

  /** Turns red when the owner of many old entries is not told, or others are. */
  @Test
  void ownerOfManyOldEntriesIsAskedToTruncateThem() {
    AppendLog large = store.open("large");
    AppendLog growing = store.open("growing");
    write(large, 50);
    assertThat(large.needsTruncation()).isFalse();
    for (int i = 0; i < 1_000 && !large.needsTruncation(); i++) {
      var _ = churn(growing, 1);
    }
    assertThat(large.needsTruncation()).isTrue();
    assertThat(growing.needsTruncation()).isFalse();

    large.truncateBefore(large.next());
    assertThat(churn(growing, 1_000)).isLessThan(6L * SEGMENT);
    assertThat(large.needsTruncation()).isFalse();
  }

  /** Turns red when entries of a log whose owner does not react are never copied. */
  @Test
  void filesAreLimitedAlsoIfTheOwnerOfManyOldEntriesDoesNothing() {
    AppendLog large = store.open("large");
    write(large, 50);

    assertThat(churn(store.open("growing"), 2_000)).isLessThan(12L * SEGMENT);
    assertThat(large.read(1, 10_000)).hasSize(50);
  }

  @Test
  @Timeout(30)
  void spaceIsFreedWithoutFurtherOperations() {
    AppendLog small = store.open("small");
    AppendLog large = store.open("large");
    for (int i = 0; i < 100; i++) {
      write(large, 10);
      write(small, i % 10 == 0 ? 1 : 0);
    }
    large.truncateBefore(large.next());

    while (disk.used() >= 4L * SEGMENT) {
      assertThat(writer.writeNext()).isTrue();
    }
    open();
    assertThat(store.open("small").read(1, 10_000)).hasSize(10).containsOnly(ENTRY);
  }

  @Test
  void deletedLogFreesItsSpace() {
    AppendLog large = store.open("large");
    for (int i = 0; i < 100; i++) {
      write(large, 10);
    }
    assertThat(disk.used()).isGreaterThan(10L * SEGMENT);
    large.delete();
    var _ = churn(store.open("growing"), 10);

    assertThat(disk.used()).isLessThan(3L * SEGMENT);
  }
}
