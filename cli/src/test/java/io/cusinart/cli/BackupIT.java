package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogs;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import io.cusinart.sharding.entity.Entities;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a cluster of {@code up} under load, restores it, and kills both commands on the way. */
@Tag("long")
@Tag("required")
@Timeout(400)
final class BackupIT {

  @TempDir private Path directory;

  /** Runs the command of its further arguments, which hangs after a line that has the first. */
  static final class HangingCommand {

    private HangingCommand() {}

    public static void main(String[] args) {
      var out =
          new PrintWriter(System.out, true, System.out.charset()) {
            @Override
            public void write(String text, int offset, int length) {
              System.out.println(text);
              if (text.contains(args[0])) {
                new CompletableFuture<Void>().join();
              }
            }
          };
      System.exit(Main.run(Arrays.copyOfRange(args, 1, args.length), out, out));
    }
  }

  @Test
  void eachEventCountsOnceAfterAKilledBackupAndAKilledRestore() throws IOException {
    long before = backUpUnderLoad();

    try (UpProcess up = startCluster("new");
        Cusinart client = up.startClient();
        var logs = CommitLogs.open(client.services());
        var entities = Entities.open(client.services())) {
      killRestoreAfter("entities");
      assertThat(up.run("backup " + backup()).err()).contains("a restore into this cluster is not");
      killRestoreAfter("the log events");

      // An application that starts too early must not lose what it has counted meanwhile.
      CommitLog events = logs.get("events");
      assertThat(Stages.join(events.describe()).next()).isGreaterThanOrEqualTo(before);
      Meter.appendRound(events);
      processAll(client, events, logs.create("early"));
      CliResult last = up.run("restore " + backup());
      assertThat(last.status()).as(last.err()).isZero();
      assertThat(last.out()).contains("restored the log results").doesNotContain("entities");

      Meter.appendRound(events);
      processAll(client, events, logs.get("results"));
      assertThat(Meter.total(entities)).isEqualTo(Stages.join(events.describe()).next());
      assertThat(up.run("kvs get motto").out()).isEqualTo("kept\n");
      assertThat(up.run("restore " + backup()).err()).contains("the cluster already has");
    }
  }

  /** Returns the number of events that were appended before the backup began. */
  private long backUpUnderLoad() throws IOException {
    try (UpProcess up = startCluster("old");
        Cusinart client = up.startClient();
        var logs = CommitLogs.open(client.services())) {
      assertThat(up.run("kvs put motto kept").status()).isZero();
      CommitLog events = logs.create("events");
      var enough = new AtomicBoolean();
      try (var processor = Meter.startProcessor(client, events, logs.create("results"))) {
        Meter.appendRound(events);
        processor.awaitEnd();
        Runnable load =
            () -> {
              while (!enough.get()) {
                Meter.appendRound(events);
                processor.awaitEnd();
              }
            };
        var producer = CompletableFuture.runAsync(load, Thread::startVirtualThread);
        long before = Stages.join(events.describe()).next();
        CliResult first = up.run("backup " + backup());
        assertThat(first.status()).as(first.err()).isZero();
        Awaitility.await().atMost(UpProcess.TIMEOUT).until(this::killBackupMidway);
        enough.set(true);
        producer.join();
        return before;
      }
    }
  }

  /** Kills a backup that has a new file, and returns false if it was complete by then. */
  private boolean killBackupMidway() throws IOException {
    Path manifest = backup().resolve("cusinart-backup.json");
    String earlier = Files.readString(manifest);
    List<Path> files = listBackup();
    try (var group = ProcessGroup.open()) {
      JavaProcess process = start(group, "never printed", "backup", "old");
      Awaitility.await()
          .atMost(UpProcess.TIMEOUT)
          .pollInterval(Duration.ofMillis(5))
          .until(() -> !files.containsAll(listBackup()));
      process.kill();
      var _ = process.awaitExit(UpProcess.TIMEOUT);
    }
    return Files.readString(manifest).equals(earlier);
  }

  private void killRestoreAfter(String line) {
    try (var group = ProcessGroup.open()) {
      JavaProcess process = start(group, line, "restore", "new");
      var _ =
          process.awaitLine(
              each -> each.startsWith("restored") && each.contains(line), line, UpProcess.TIMEOUT);
      process.kill();
      var _ = process.awaitExit(UpProcess.TIMEOUT);
    }
  }

  private JavaProcess start(ProcessGroup group, String lastLine, String command, String cluster) {
    return group.start(
        JavaCommand.of(HangingCommand.class)
            .quickJvm()
            .withArgs(lastLine, command, "" + backup(), "--dir=" + directory.resolve(cluster)));
  }

  private static void processAll(Cusinart client, CommitLog events, CommitLog results) {
    try (var processor = Meter.startProcessor(client, events, results)) {
      processor.awaitEnd();
    }
  }

  private UpProcess startCluster(String name) throws IOException {
    var up =
        new UpProcess(
            Files.createDirectory(directory.resolve(name)),
            1,
            "[node]\nservices = ['log', 'entities', 'kvs']",
            "--heap=256m",
            "--no-dashboard");
    try {
      for (String probe : List.of("log list", "entities count", "kvs scan")) {
        Awaitility.await(probe).atMost(UpProcess.TIMEOUT).until(() -> up.run(probe).status() == 0);
      }
      return up;
    } catch (RuntimeException failed) {
      up.close();
      throw failed;
    }
  }

  private Path backup() {
    return directory.resolve("backup");
  }

  private List<Path> listBackup() throws IOException {
    try (Stream<Path> files = Files.list(backup())) {
      return files.toList();
    }
  }
}
