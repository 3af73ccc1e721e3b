package io.cusinart.state.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.storage.PausableDisk;
import io.cusinart.core.storage.SimulatedDisk;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class JournalWriterTest {

  private static final Journal.Settings SETTINGS =
      new Journal.Settings("node a of cluster c", 65_536, InstantSource.system());

  private final PausableDisk disk = new PausableDisk(new SimulatedDisk(new Random(1)));
  private final CompletableFuture<IOException> failure = new CompletableFuture<>();
  private final JournalWriter<NumberedValue> writer = start();

  private JournalWriter<NumberedValue> start() {
    try {
      return JournalWriter.start(
          Journal.open(disk, NumberedValue.CODEC, SETTINGS), failure::complete);
    } catch (IOException broken) {
      throw new AssertionError(broken);
    }
  }

  @AfterEach
  void end() {
    disk.release();
    writer.close();
  }

  private CompletableFuture<Optional<String>> store(String name, long number) {
    var result = new CompletableFuture<Optional<String>>();
    writer.store(name, new NumberedValue(number), result::complete);
    return result;
  }

  private static Optional<String> resultOf(CompletableFuture<Optional<String>> result)
      throws Exception {
    return result.get(10, TimeUnit.SECONDS);
  }

  /** Turns red when a value is confirmed before it is on the disk. */
  @Test
  void valuesThatArriveDuringAnFsyncShareTheNextOne() throws Exception {
    assertThat(resultOf(store("first", 0))).as("creates the file").isEmpty();
    disk.hold();
    var first = store("first", 1);
    disk.awaitForce();
    var others = new ArrayList<CompletableFuture<Optional<String>>>();
    for (int i = 1; i <= 50; i++) {
      others.add(store("d" + i % 5, i));
    }
    assertThat(first).isNotDone();
    long before = disk.forces();
    disk.release();

    assertThat(resultOf(first)).isEmpty();
    for (var each : others) {
      assertThat(resultOf(each)).isEmpty();
    }
    assertThat(disk.forces() - before).as("the first, and one for all others").isEqualTo(2);
    assertThat(Journal.open(disk, NumberedValue.CODEC, SETTINGS).values())
        .containsEntry("d0", new NumberedValue(50))
        .hasSize(6);
  }

  /** Turns red when writing continues after a failed fsync. */
  @Test
  void nothingIsStoredAfterAFailedFsync() throws Exception {
    assertThat(resultOf(store("d", 1))).isEmpty();
    disk.simulated().failForceAfter(0);

    assertThat(resultOf(store("d", 2)))
        .hasValueSatisfying(why -> assertThat(why).contains("Input/output error"));
    assertThat(failure.get(10, TimeUnit.SECONDS)).hasMessage("Input/output error");
    disk.simulated().failForceAfter(Long.MAX_VALUE);
    assertThat(resultOf(store("d", 3))).isPresent();
    assertThat(resultOf(store("e", 1))).isPresent();
  }

  @Test
  void writingResumesWhenAFullDiskHasSpaceAgain() throws Exception {
    assertThat(resultOf(store("d", 1))).isEmpty();
    disk.simulated().holdAtMost(disk.simulated().used());
    long number = 1;
    Optional<String> refusal;
    do {
      number += 10;
      refusal = resultOf(store("d", number));
    } while (refusal.isEmpty());
    assertThat(refusal).hasValueSatisfying(why -> assertThat(why).contains("make room"));

    disk.simulated().holdAtMost(Long.MAX_VALUE);
    assertThat(resultOf(store("d", number + 10))).isEmpty();
    assertThat(failure).isNotDone();
  }

  @Test
  void closingTheWriterStoresPendingValues() throws Exception {
    disk.hold();
    var results = List.of(store("a", 1), store("b", 2));
    disk.release();
    writer.close();

    for (var each : results) {
      assertThat(resultOf(each)).isEmpty();
    }
    assertThat(resultOf(store("c", 3))).contains("the node is shutting down");
    assertThat(Journal.open(disk, NumberedValue.CODEC, SETTINGS).values()).hasSize(2);
  }

  @Test
  void outOfMemoryErrorReachesTheUncaughtExceptionHandler() throws Exception {
    var uncaught = new CompletableFuture<Throwable>();
    var error = new OutOfMemoryError("test");
    writer.store(
        "a",
        new NumberedValue(1),
        refusal -> {
          if (refusal.isEmpty()) {
            Thread.currentThread()
                .setUncaughtExceptionHandler((_, thrown) -> uncaught.complete(thrown));
            throw error;
          }
        });

    assertThat(uncaught.get(10, TimeUnit.SECONDS)).isSameAs(error);
    assertThat(failure).isDone();
  }
}
