package io.cusinart.sharding.processes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.core.storage.SmallDisk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the histories of clients are linearizable while processes, networks and disks fail.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class RaftShardsIT {

  private static final Duration AT_ONCE = Duration.ZERO;
  private static final String STOPPED = "The replicas of [test] on this node have stopped";

  private final Path directory;
  private final ShardProcesses nodes;

  RaftShardsIT(@TempDir Path directory) {
    this.directory = directory;
    this.nodes = new ShardProcesses(directory);
  }

  @AfterEach
  void checkTheHistory() {
    nodes.close();
  }

  private void killAndRestart(int node) {
    nodes.delayCallsTo(node);
    nodes.awaitWrites(Duration.ofMillis(500));
    nodes.kill(node);
    nodes.heal();
    nodes.awaitWrites(AT_ONCE);
    nodes.start(node);
    nodes.awaitComplete();
  }

  private void awaitLeadership(int node) {
    nodes.awaitList(node, list -> list.contains("\"leader\":\"node-" + node));
  }

  @Test
  @Tag("long")
  void nothingIsLostOrDoubledWhenEachNodeIsKilledInTurn() {
    nodes.startAll();
    IntStream.rangeClosed(1, 3).forEach(this::killAndRestart);
  }

  @Test
  void leaderThatWasPausedForFiveSecondsAnswersNoStaleRead() {
    nodes.startAll();
    awaitLeadership(2);
    nodes.process(2).pause();
    nodes.awaitWrites(Duration.ofSeconds(5));
    nodes.process(2).resume();
    nodes.awaitComplete();
  }

  @Test
  @Tag("long")
  @Tag("required")
  void majorityGoesOnDuringPartitionsInBothDirectionsAndInOne() {
    nodes.startAll();
    partition(other -> {
      nodes.cut(3, other);
      nodes.cut(other, 3);
    });
    partition(other -> nodes.cut(3, other));
    partition(other -> nodes.cut(other, 3));
  }

  private void partition(IntConsumer cutFrom) {
    awaitLeadership(3);
    IntStream.of(1, 2).forEach(cutFrom);
    nodes.awaitWrites(Duration.ofSeconds(2));
    nodes.heal();
    nodes.awaitComplete();
  }

  @Test
  @Tag("long")
  void nodeWithAFullDiskAcknowledgesNothingAndReturnsWhenThereIsRoom() throws IOException {
    try (var disk = SmallDisk.mount(Files.createDirectory(nodes.dataOf(3)), 64)) {
      try {
        Files.setPosixFilePermissions(
            nodes.dataOf(3), PosixFilePermissions.fromString("rwx------"));
        nodes.startAll("-D" + RegisterNodeMain.BALLAST + "=40000");
        Path filler = nodes.dataOf(3).resolve("filler");
        assertThatThrownBy(() -> Files.write(filler, new byte[64 << 20]))
            .isInstanceOf(IOException.class);
        nodes.awaitLog(3, "cannot be stored");
        assertThirdNodeDoesNotCount();
        disk.resize(256);
        nodes.awaitWrites(AT_ONCE);
      } finally {
        nodes.killAll();
      }
    }
  }

  private void assertThirdNodeDoesNotCount() {
    nodes.awaitWrites(Duration.ofSeconds(3));
    nodes.kill(2);
    nodes.assertWritesRefused();
    nodes.awaitLog(3, STOPPED);
  }

  @Test
  @Tag("long")
  void nodeAcknowledgesNothingAfterAFailedFsyncEvenIfLaterOnesWouldSucceed() throws IOException {
    assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/strace"))
            && "root".equals(System.getProperty("user.name")),
        "needs strace and root");
    nodes.startAll();
    Process injector =
        new ProcessBuilder(
                "strace",
                "-fqq",
                "-o/dev/null",
                "-etrace=fdatasync",
                "-einject=fdatasync:error=EIO",
                "-p" + nodes.process(3).pid())
            .start();
    try {
      nodes.awaitLog(3, "are no longer stored");
    } finally {
      injector.destroy();
    }
    assertThirdNodeDoesNotCount();
    nodes.start(2);
    nodes.awaitWrites(AT_ONCE);
    killAndRestart(3);
  }

  @Test
  @Tag("long")
  void nodeWithADamagedLogDoesNotVoteUntilItHasCopiedAll() throws IOException {
    leaveLatestWritesOnSecondAndThirdNode();
    try (var file =
        new RandomAccessFile(
            nodes.dataOf(3).resolve("parts/test/logs/00000001.journal").toFile(), "rw")) {
      file.seek(10_000);
      int original = file.read();
      file.seek(10_000);
      file.write(original ^ 1);
    }
    assertThirdNodeIsANewMember("because they are corrupt");
  }

  @Test
  @Tag("long")
  void wipedNodeDoesNotStandInForOneThatIsDown() throws IOException {
    leaveLatestWritesOnSecondAndThirdNode();
    Files.move(nodes.dataOf(3), directory.resolve("lost"));
    assertThirdNodeIsANewMember("is the right disk mounted?");
  }

  private void leaveLatestWritesOnSecondAndThirdNode() {
    nodes.startAll();
    nodes.kill(1);
    nodes.awaitWrites(Duration.ofSeconds(1));
    nodes.killAll();
  }

  /** The first node has not seen the third since before its backup, so only the second can tell. */
  @Test
  @Tag("long")
  void nodeRestoredFromABackupDoesNotStandInForOneThatIsDown() throws IOException {
    nodes.startAll();
    nodes.kill(1);
    nodes.awaitWrites(AT_ONCE);
    nodes.process(3).pause();
    copy(nodes.dataOf(3), directory.resolve("backup"));
    nodes.process(3).resume();
    nodes.awaitWrites(Duration.ofSeconds(5));
    nodes.killAll();
    Files.move(nodes.dataOf(3), directory.resolve("lost"));
    copy(directory.resolve("backup"), nodes.dataOf(3));
    assertThirdNodeIsANewMember("after a restore from a backup");
  }

  private void assertThirdNodeIsANewMember(String explanation) {
    nodes.start(1);
    nodes.start(3);
    nodes.awaitLog(1, RegisterNodeMain.UP);
    nodes.awaitLog(3, RegisterNodeMain.UP);
    nodes.assertWritesRefused();
    nodes.start(2);
    nodes.awaitLog(3, explanation);
    nodes.awaitComplete();
    nodes.kill(2);
    nodes.awaitWrites(AT_ONCE);
  }

  private static void copy(Path source, Path target) throws IOException {
    try (Stream<Path> files = Files.walk(source)) {
      for (Path each :
          files.filter(file -> Files.isRegularFile(file) || Files.isDirectory(file)).toList()) {
        Files.copy(
            each, target.resolve(source.relativize(each)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  @Test
  @Tag("long")
  void replicasMoveToAJoiningNodeAndAwayFromADrainedOne() {
    nodes.startAll();
    nodes.start(4);
    nodes.awaitComplete();
    nodes.process(2).terminate();
    nodes.awaitExit(2);
    nodes.awaitComplete();
    nodes.kill(3);
    nodes.awaitWrites(AT_ONCE);
  }
}
