package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.Retention;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.state.operator.StateCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/**
 * {@code cusinart backup} and {@code restore} with a real node in this process. The sample has 75
 * events, of which the group and the meters have 50, and one key. Never regenerate it.
 */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
@ResourceLock(Resources.SYSTEM_PROPERTIES)
final class BackupCommandTest extends CommandFixture {

  private static final String SAMPLE = "backup-1";
  private static final String SAMPLE_ID = "20270110T043109Z-7387945c";

  @TempDir private Path sample;
  @TempDir private Path directory;

  @BeforeEach
  void unpackSample() throws IOException {
    ReleasedFiles.unpack(SAMPLE, sample);
  }

  private Cusinart startNode(String... services) {
    Config config =
        ConfigFactory.parseMap(Map.of("cusinart.log-service.port", 0, "cusinart.kvs.port", 0))
            .withFallback(ConfigFactory.load());
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults().withPort(0),
            Extensions.NONE.withPlugins(
                PluginOptions.DEFAULT.withConfig(config).withServices(List.of(services))));
    var probes = Map.of("log", "log list", "entities", "entities count", "kvs", "kvs scan");
    for (String each : services) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> run(node, probes.getOrDefault(each, "status")) == 0);
    }
    return node;
  }

  /** Starts a node that takes the same commands as one of {@code cusinart node}. */
  private Cusinart startFullNode() {
    Cusinart node = startNode("log", "entities", "kvs");
    var _ = StateCommands.register(node.services());
    return node;
  }

  private int run(Cusinart node, String command) {
    return run((command + " --at " + node.self().address()).split(" ", -1));
  }

  private void assertRefused(Cusinart node, String command, String message) {
    assertThat(run(node, command)).as(err).isOne();
    assertThat(err).contains(message).hasLineCount(1);
  }

  @Test
  void sampleIsRestoredWholeAndOnlyOnce() {
    try (Cusinart node = startFullNode();
        var logs = CommitLogs.open(node.services());
        var entities = Entities.open(node.services())) {
      assertRefused(node, "backup " + sample, "the cluster has no data, unlike the backup");
      assertThat(run(node, "restore " + sample)).as(err).isZero();
      assertThat(out.lines())
          .containsExactly(
              "restored 25 entities",
              "restored the key-value store",
              "restored the log default with 0 records",
              "restored the log events with 75 records",
              "restored the log results with 50 records",
              "the backup " + SAMPLE_ID + " is restored");
      assertThat(Meter.total(entities)).isEqualTo(50);
      try (var processor = Meter.startProcessor(node, logs.get("events"), logs.get("results"))) {
        processor.awaitEnd();
      }

      assertRefused(node, "restore " + sample, "already has entities of the type [meter]");
      assertThat(Meter.total(entities)).isEqualTo(75);
      assertThat(Stages.join(logs.get("results").describe()).next()).isEqualTo(75);
      assertThat(run(node, "kvs get motto")).as(err).isZero();
      assertThat(run(node, "backup " + sample)).as(err).isZero();
      assertThat(out).contains("saved 25 entities", "saved the log results with 75 records");
    }
  }

  /** Passes commands to a real node, and runs an action before and after the copy of entities. */
  private record Relay(OperatorClient node, String service, Runnable action)
      implements Admin.Handler {

    @Override
    public boolean changes(String verb) {
      return false;
    }

    @Override
    public CompletionStage<String> handle(Admin.Command command) {
      return CompletableFuture.supplyAsync(() -> pass(command), Thread::startVirtualThread);
    }

    private String pass(Admin.Command command) {
      if (command.verb().equals("backup") && command.json().contains("\"shard\":0")) {
        action.run();
      }
      String reply = node.query(service, command.verb(), command.json(), Duration.ofMinutes(1));
      if (command.verb().equals("backup") && reply.contains("\"next\":null")) {
        action.run();
      }
      return reply;
    }
  }

  /** Backs up a node, with an action before and after the copy of its entities. */
  private int backUpWhile(Cusinart node, Runnable action) {
    try (Cusinart relay = startNode();
        var client = OperatorClient.of(node.self().address(), NodeSettings.defaults())) {
      for (String each : List.of("log", "stored-entities")) {
        var _ = relay.services().admin().register(each, new Relay(client, each, action));
      }
      return run(relay, "backup " + directory);
    }
  }

  private static void countRound(Cusinart node, CommitLogs logs) {
    CommitLog events = logs.create("events");
    Meter.appendRound(events);
    try (var processor = Meter.startProcessor(node, events, logs.create("results"))) {
      processor.awaitEnd();
    }
  }

  @Test
  void eventsDuringTheBackupAndAfterTheRestoreCountOnce() {
    try (Cusinart node = startNode("log", "entities");
        var logs = CommitLogs.open(node.services())) {
      countRound(node, logs);
      assertThat(backUpWhile(node, () -> countRound(node, logs))).as(err).isZero();

      Runnable overtake =
          () -> {
            countRound(node, logs);
            CommitLog events = logs.create("events", Retention.ofAge(Duration.ofMillis(1)));
            Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> Stages.join(events.describe()).first() > 75);
          };
      assertThat(backUpWhile(node, overtake)).as(err).isOne();
      assertThat(err).contains("retention has deleted offset 75 of [events]").hasLineCount(1);
    }
    try (Cusinart node = startNode("log", "entities");
        var logs = CommitLogs.open(node.services());
        var entities = Entities.open(node.services())) {
      assertThat(run(node, "restore " + directory)).as(err).isZero();
      assertThat(Meter.total(entities)).isEqualTo(50);

      countRound(node, logs);

      assertThat(Meter.total(entities)).isEqualTo(100);
    }
  }

  @Test
  void refusedRestoreChangesNothing() throws IOException {
    try (Cusinart node = startFullNode();
        var logs = CommitLogs.open(node.services());
        var entities = Entities.open(node.services())) {
      CommitLog events = logs.create("events");
      try (var processor = Meter.startProcessor(node, events, logs.create("results"))) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(processor::isActive);
        assertRefused(node, "restore " + sample, "a processor holds the lease on group [metering]");
      }
      assertThat(run(node, "kvs put motto mine")).isZero();
      assertRefused(node, "restore " + sample, "already has keys in its key-value store");
      assertThat(run(node, "kvs delete motto")).isZero();
      Stages.join(events.append("m0", "too early"));
      assertRefused(node, "restore " + sample, "already has records in the log [events]");
      markProgress(node, 0);
      assertRefused(node, "restore " + sample, "already has records in the log [events]");
      markProgress(node, 2);
      assertThat(run(node, "restore " + sample)).isEqualTo(3);
      assertThat(err).contains("has changed [events] during the restore").hasLineCount(1);

      Path last = sample.resolve(SAMPLE_ID + ".log");
      Files.writeString(last, "cusinart log backup 1\n");
      assertRefused(node, "restore " + sample, "is damaged or incomplete");
      assertThat(entities.admin().count()).isEmpty();
      assertThat(Stages.join(events.describe()).next()).isOne();
    }
  }

  /** Writes what an interrupted restore leaves in a cluster, whose format must stay readable. */
  private void markProgress(Cusinart node, int steps) {
    String value = "{\"backup\":\"%s\",\"steps\":%d}".formatted(SAMPLE_ID, steps);
    assertThat(run(node, "state set cusinart-restore " + value)).as(err).isZero();
  }

  @Test
  void onlyTheServicesThatRunAreCopied() {
    try (Cusinart node = startNode("kvs")) {
      assertRefused(node, "restore " + sample, "start the cluster with `--service entities`");
      assertThat(run(node, "kvs put motto alone")).isZero();
      assertRefused(node, "backup " + sample, "does not run the service entities");
      assertThat(run(node, "backup " + directory)).as(err).isZero();
      assertThat(out).startsWith("saved the key-value store\n").hasLineCount(2);

      assertThat(run(node, "kvs delete motto")).isZero();
      assertThat(run(node, "restore " + directory)).as(err).isZero();
      assertThat(run(node, "kvs get motto")).isZero();
    }
  }

  @Test
  void wrongArgumentsAndClustersWithoutStoresGetOneLine() {
    try (Cusinart node = startNode()) {
      for (String command : List.of("backup", "restore", "backup -", "backup log file")) {
        assertThat(run(node, command)).isEqualTo(2);
        assertThat(err).hasLineCount(1);
      }
      assertRefused(node, "restore " + directory.resolve("typo"), "does not exist");
      assertRefused(node, "restore " + directory, "has no cusinart-backup.json");
      assertRefused(node, "backup " + directory, "there is nothing to copy");
      assertRefused(node, "restore " + directory, "has only a backup that was not finished");
    }
  }
}
