package io.cusinart.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.Cusinart;
import io.cusinart.testkit.internal.LoopDisk;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster under {@code up} with all stores, in which the disk with one node's data and log fails.
 */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Timeout(900)
final class FailingDiskIT {

  private static final String SETTINGS = "node.services = ['kvs', 'log', 'files']\nfiles.port = 0";

  /** So many writes exceed the timeout if each of them waits 10 s for the disk. */
  private static final int WRITES = 20;

  @TempDir Path directory;

  private final Map<String, LoopDisk> disks = new HashMap<>();

  @BeforeEach
  void mountDisks() throws IOException {
    Path logs = Files.createDirectory(directory.resolve("logs"));
    for (String node : List.of("node-1", "node-2", "node-3")) {
      Path data = directory.resolve(node);
      disks.put(node, LoopDisk.mount(directory.resolve(node + ".img"), data, 4_096));
      Files.createSymbolicLink(logs.resolve(node + ".log"), data.resolve("output"));
    }
  }

  @AfterEach
  void unmountDisks() {
    disks.values().forEach(LoopDisk::close);
  }

  @Test
  void storesGoOnAndLoseNothingWhileADiskIsFrozenAndThenReadOnly() throws IOException {
    try (var up = new UpProcess(directory, 3, SETTINGS, "--http");
        Cusinart client = up.startClient();
        var load = new StoreLoad(client)) {
      String node = load.worker().value();
      LoopDisk disk = requireNonNull(disks.get(node));
      load.startTasks();
      load.awaitWrites(3);

      disk.freeze();
      try {
        awaitNotReady(up, node, "its disk hangs");
        load.awaitWrites(WRITES);
        load.appendLargeRecords();
        load.assertWorkerPrintsAndReads();
      } finally {
        disk.thaw();
      }
      await(() ->
          assertThat(up.run("status").out())
              .contains("3 of 3 workers")
              .doesNotContain("not ready", "warns: shards", "warns: files"));

      disk.turnReadOnly();
      awaitNotReady(up, node, "its file system is read-only");
      load.awaitWrites(WRITES);
      load.assertWorkerPrintsAndReads();
      load.assertNothingIsLost();
      assertThat(up.nodes()).extracting(NodeStatus::restarts).containsOnly(0);
    }
  }

  /** Waits until {@code status} and the node's probe name its data directory and this problem. */
  private void awaitNotReady(UpProcess up, String node, String problem) {
    String data = "data: " + directory.resolve(node);
    up.awaitOutput("status", node + " is not ready: " + data, problem);
    NodeStatus status =
        up.nodes().stream().filter(each -> each.name().equals(node)).findFirst().orElseThrow();
    var ready = URI.create("http://%s/ready".formatted(status.endpoints().get("http")));
    try (var http = HttpClient.newHttpClient()) {
      var reply =
          http.sendAsync(
                  HttpRequest.newBuilder(ready).timeout(UpProcess.TIMEOUT).build(),
                  HttpResponse.BodyHandlers.ofString())
              .join();
      assertThat(reply.statusCode()).isEqualTo(503);
      assertThat(reply.body()).contains(directory.resolve(node).toString(), problem);
    }
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(UpProcess.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(assertion);
  }
}
