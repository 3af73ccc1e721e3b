package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/** Processes of {@code cusinart kvs-server} in one directory, and redis-cli. Not thread-safe. */
final class KvsProcesses implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ProcessGroup processes;
  private final Path directory;

  /** Skips the test if redis-cli is missing. */
  KvsProcesses(Path directory) {
    assumeTrue(Files.exists(Path.of("/usr/bin/redis-cli")), "needs Debian's package redis-tools");
    this.processes = ProcessGroup.open();
    this.directory = directory;
  }

  JavaProcess start(List<String> words) {
    return processes.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .plusJvmArgs("-Xmx512m")
            .withAotCache()
            .withDirectory(directory)
            .withArgs(words));
  }

  /** Runs a program and returns what it has printed. */
  static String run(List<String> command) throws IOException {
    var words = new ArrayList<>(List.of("timeout", "60"));
    words.addAll(command);
    try (InputStream output =
        new ProcessBuilder(words).redirectErrorStream(true).start().getInputStream()) {
      return new String(output.readAllBytes(), UTF_8).strip();
    }
  }

  /** Repeats assertions until they hold; a failure shows what the servers have printed. */
  void await(ThrowingRunnable assertions) {
    try {
      Awaitility.await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(300))
          .dontCatchUncaughtExceptions()
          .ignoreExceptions()
          .untilAsserted(assertions);
    } catch (ConditionTimeoutException late) {
      printed().forEach(System.out::println);
      System.out.println(late.getMessage());
      throw late;
    }
  }

  List<String> printed() {
    return processes.processes().stream().flatMap(each -> each.lines().stream()).toList();
  }

  /** Waits until each shard has a leader and two followers that lack nothing. */
  void awaitThreeReplicas(String address) {
    await(() -> {
      JsonNode shards =
          JsonMapper.builder()
              .build()
              .readTree(CliResult.of("shards", "--at", address, "--json").out());
      List<JsonNode> own =
          shards.valueStream().filter(each -> each.path("space").asText().equals("kvs")).toList();
      assertThat(own)
          .hasSize(12)
          .allSatisfy(shard -> {
            assertThat(shard.path("replicas").findValuesAsText("state"))
                .containsExactlyInAnyOrder("leader", "follower", "follower");
            assertThat(shard.path("replicas").findValuesAsText("lag")).containsOnly("0");
          });
    });
  }

  @Override
  public void close() {
    processes.close();
  }
}
