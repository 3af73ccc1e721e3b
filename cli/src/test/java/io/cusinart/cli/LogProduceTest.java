package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** {@code cusinart log produce} at the end of a pipe that stays open. */
@Tag("cluster")
@Tag("long")
@Timeout(300)
@ResourceLock(Resources.SYSTEM_PROPERTIES)
final class LogProduceTest {

  private static LocalCluster startCluster() {
    Config config =
        ConfigFactory.parseMap(Map.of("cusinart.log-service.port", 0))
            .withFallback(ConfigFactory.load());
    return LocalCluster.start(
        3,
        NodeSettings.defaults(),
        Extensions.NONE.withPlugins(
            PluginOptions.DEFAULT.withConfig(config).withServices(List.of("log"))));
  }

  private static void awaitRecords(Cusinart node, String... expected) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          CliResult read = CliResult.of("log", "consume", "--at", node.self().address());
          assertThat(read.status()).as(read.err()).isZero();
          assertThat(read.out().lines()).containsExactly(expected);
        });
  }

  @Test
  void completeLinesAreAppendedAtAPauseAndAnotherServerTakesOver() throws IOException {
    InputStream before = System.in;
    try (LocalCluster cluster = startCluster()) {
      Cusinart own = cluster.nodes().getLast();
      Cusinart other = cluster.nodes().getFirst();
      awaitRecords(own);
      CompletableFuture<CliResult> command;
      try (var pipe = new PipedOutputStream()) {
        System.setIn(new PipedInputStream(pipe));
        command =
            CompletableFuture.supplyAsync(
                () -> CliResult.of("log", "produce", "--at", own.self().address()),
                Thread::startVirtualThread);
        pipe.write("one\ntw".getBytes(UTF_8));
        awaitRecords(other, "one");

        own.close();
        pipe.write("o\n".getBytes(UTF_8));
      }

      CliResult result = command.join();
      assertThat(result.out().lines()).as(result.err()).containsExactly("0", "1");
      awaitRecords(other, "one", "two");
    } finally {
      System.setIn(before);
    }
  }
}
