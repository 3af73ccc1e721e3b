package io.cusinart.state.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.TestSeed;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.storage.NodeStorage;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.testkit.internal.LoopDisk;
import io.cusinart.testkit.report.LongRuns;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the logs of services in real processes on real disks. It is in this module because its
 * tests have both.
 */
@Tag("scaled")
@Tag("slow")
final class LogFaultsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int RUNS = System.getProperty(LongRuns.FILE, "").isEmpty() ? 3 : 10;

  @TempDir private Path folder;

  /** Starts a process and waits until it has written some entries. */
  private static JavaProcess startAndAwait(Path folder, Random random) {
    JavaProcess process =
        JavaProcess.start(
            JavaCommand.of(LogWritingProcess.class)
                .withArgs(folder.toString())
                .quickJvm()
                .withName("logging"));
    int lines = 100 + random.nextInt(5_000);
    process.awaitLine(line -> line.startsWith("stored log0"), "an entry", TIMEOUT);
    await("enough entries").atMost(TIMEOUT).until(() -> process.lineCount() >= lines);
    return process;
  }

  private static long lastStored(JavaProcess process, String name) {
    return process.lines().stream()
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length == 3 && words[1].equals(name) && !words[2].isEmpty())
        .mapToLong(words -> Long.parseLong(words[2]))
        .max()
        .orElse(0);
  }

  private static void assertHasAllEntries(Path folder, JavaProcess process) {
    try (var data = LogWritingProcess.open(folder);
        var storage = NodeStorage.of(data, "test")) {
      assertThat(storage.logs()).hasSize(LogWritingProcess.LOGS);
      for (String name : storage.logs()) {
        AppendLog log = storage.log(name);
        assertThat(log.next()).as(name).isGreaterThan(lastStored(process, name));
        for (long at = log.first(); at < log.next(); ) {
          for (byte[] entry : log.read(at, 10_000)) {
            assertThat(ByteBuffer.wrap(entry).getLong()).as(name).isEqualTo(at++);
          }
        }
      }
    }
    assertThat(folder.resolve("parts/test")).isDirectoryNotContaining("glob:**damaged*");
  }

  @Test
  void confirmedEntriesSurviveAKilledProcess() {
    var random = new Random(TestSeed.get());
    for (int i = 0; i < RUNS; i++) {
      JavaProcess process = startAndAwait(folder, random);
      process.kill();
      process.awaitExit(TIMEOUT);
      assertHasAllEntries(folder, process);
    }
  }

  /** Turns red when an entry is confirmed before it was flushed. */
  @Test
  void confirmedEntriesSurviveAPowerCut(@TempDir Path room) throws Exception {
    var random = new Random(TestSeed.get());
    try (LoopDisk disk = LoopDisk.mount(room.resolve("disk"), folder)) {
      Path data = Files.createDirectory(folder.resolve("data"));
      for (int i = 0; i < RUNS; i++) {
        JavaProcess process = startAndAwait(data, random);
        disk.cutPower();
        process.kill();
        process.awaitExit(TIMEOUT);
        disk.restorePower();
        assertHasAllEntries(data, process);
      }
    }
  }
}
