package io.cusinart.state.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.core.TestSeed;
import io.cusinart.core.storage.SmallDisk;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.testkit.internal.LoopDisk;
import io.cusinart.testkit.report.LongRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the journal of real processes on real disks when either fails. */
@Tag("scaled")
@Tag("slow")
final class DiskFaultsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int RUNS = System.getProperty(LongRuns.FILE, "").isEmpty() ? 3 : 10;

  @TempDir private Path folder;

  private static JavaProcess start(Path folder) {
    return JavaProcess.start(
        JavaCommand.of(JournalWritingProcess.class)
            .withArgs(folder.toString())
            .quickJvm()
            .withName("writing"));
  }

  /** Starts a process and waits until it has written some values. */
  private static JavaProcess startAndAwait(Path folder, Random random) {
    JavaProcess process = start(folder);
    int lines = 100 + random.nextInt(3_000);
    process.awaitLine(line -> line.startsWith("stored d0"), "a value", TIMEOUT);
    await("enough values").atMost(TIMEOUT).until(() -> process.lineCount() >= lines);
    return process;
  }

  /** Returns the last number of each name that was reported as stored. */
  private static Map<String, Long> stored(List<String> lines) {
    var stored = new HashMap<String, Long>();
    for (String line : lines) {
      String[] words = line.split(" ", -1);
      if (words.length == 3 && words[0].equals("stored") && !words[2].isEmpty()) {
        stored.merge(words[1], Long.valueOf(words[2]), Math::max);
      }
    }
    return stored;
  }

  private static void assertHas(Path folder, Map<String, Long> stored) throws IOException {
    try (Journal<NumberedValue> journal = JournalWritingProcess.open(folder)) {
      Map<String, NumberedValue> found = journal.values();
      stored.forEach((name, number) ->
          assertThat(found.getOrDefault(name, new NumberedValue(0)).number())
              .as(name)
              .isBetween(number, number + 1));
    }
    try (var files = Files.list(folder)) {
      assertThat(files.map(each -> each.getFileName().toString()))
          .containsExactlyInAnyOrder("journal", "journal.lock");
    }
  }

  @Test
  void storedValuesSurviveAKilledProcess() throws Exception {
    var random = new Random(TestSeed.get());
    for (int i = 0; i < RUNS; i++) {
      JavaProcess process = startAndAwait(folder, random);
      process.kill();
      process.awaitExit(TIMEOUT);
      assertHas(folder, stored(process.lines()));
    }
  }

  /** Turns red when a value is reported as stored before it was flushed. */
  @Test
  void storedValuesSurviveAPowerCut(@TempDir Path room) throws Exception {
    var random = new Random(TestSeed.get());
    try (LoopDisk disk = LoopDisk.mount(room.resolve("disk"), folder)) {
      Path data = Files.createDirectory(folder.resolve("data"));
      for (int i = 0; i < RUNS; i++) {
        JavaProcess process = startAndAwait(data, random);
        disk.cutPower();
        process.kill();
        process.awaitExit(TIMEOUT);
        disk.restorePower();
        assertHas(data, stored(process.lines()));
      }
    }
  }

  /** Uses a file system of 1 MiB that another file fills up. */
  @Test
  void fullDiskIsReportedAsAnError() throws Exception {
    try (SmallDisk _ = SmallDisk.mount(folder, 1)) {
      Path others = folder.resolve("others");
      JavaProcess process = start(folder);
      process.awaitLine(line -> line.startsWith("stored d0"), "a value", TIMEOUT);
      fill(others);
      process.awaitLine(line -> line.startsWith("refused"), "a refusal", TIMEOUT);
      assertThat(process.lines()).anyMatch(line -> line.contains("make room"));
      process.kill();
      process.awaitExit(TIMEOUT);
      Map<String, Long> stored = stored(process.lines());
      Files.delete(others);
      assertHas(folder, stored);
    }
  }

  private static void fill(Path file) {
    byte[] some = new byte[4_096];
    try (var out = Files.newOutputStream(file)) {
      while (true) {
        out.write(some);
      }
    } catch (IOException _) {
      // The disk is full.
    }
  }

  /** Uses strace to make a single fsync fail; later ones would succeed. */
  @Test
  @Tag("long")
  void nothingIsAcknowledgedAfterAFailedFsync() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "needs strace (Debian package)");
    for (int fsync : new int[] {5, 40, 300}) {
      Path room = Files.createDirectory(folder.resolve("at-" + fsync));
      var command = new ArrayList<>(List.of("strace", "-f", "-qq", "-o", "/dev/null"));
      command.addAll(List.of("--seccomp-bpf", "-e", "trace=fdatasync"));
      command.addAll(List.of("-e", "inject=fdatasync:error=EIO:when=" + fsync));
      command.addAll(
          JavaCommand.of(JournalWritingProcess.class)
              .withArgs(room.toString())
              .quickJvm()
              .commandLine());
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      List<String> lines = process.inputReader().lines().toList();

      assertThat(process.waitFor()).isEqualTo(JournalWritingProcess.DISK_FAILED);
      int failed = lines.indexOf("failed Input/output error");
      assertThat(failed).as("%s", lines).isNotNegative();
      assertThat(lines.subList(failed, lines.size())).noneMatch(line -> line.startsWith("stored"));
      assertHas(room, stored(lines));
    }
  }
}
