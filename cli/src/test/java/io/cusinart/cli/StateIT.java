package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.up.LocalClusterSettings;
import io.cusinart.cli.up.LocalClusterSupervisor;
import io.cusinart.cli.up.NodeProcessCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cusinart state}, run against real node processes. */
@Tag("slow")
final class StateIT extends CommandFixture {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir private Path directory;

  private int state(String... words) {
    var args = new ArrayList<>(List.of("state", "--dir", directory.toString()));
    args.addAll(List.of(words));
    return run(args.toArray(String[]::new));
  }

  private void expectOutput(String expected, String... words) {
    assertThat(state(words)).as(err).isZero();
    assertThat(out).isEqualTo(expected + "\n");
  }

  private void expectError(String expected, String... words) {
    assertThat(state(words)).isEqualTo(1);
    assertThat(err).contains(expected).hasLineCount(1);
  }

  private LocalClusterSupervisor start() {
    var commands = new NodeProcessCommands(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"));
    var supervisor = LocalClusterSupervisor.start(LocalClusterSettings.of(2, directory, commands));
    supervisor.awaitAllUp(TIMEOUT);
    return supervisor;
  }

  /** A node with a data directory stores durable state without further configuration. */
  @Test
  void durableStateSurvivesTheRestartOfAllNodes() {
    try (LocalClusterSupervisor _ = start()) {
      expectOutput("5", "incr", "visits", "5", "--durable");
      expectOutput("3", "incr", "visits", "-2");
      expectOutput("\"carpe diem\"", "set", "motto", "\"carpe diem\"");
      expectOutput("\"High St\"", "set", "address", "\"High St\"", "--kind", "versioned");
      expectOutput("\"Main St\"", "resolve", "address", "\"Main St\"");

      assertThat(state("list")).isZero();
      assertThat(out)
          .isEqualTo(
              """
              versioned     default  address
              lww-register  default  motto
              pn-counter    durable  visits
              """);
      expectOutput("deleted: versioned     default  address", "delete", "address");
      expectError("nothing is called [address]", "delete", "address");

      expectError("is not a whole number", "incr", "visits", "many");
      expectError("[motto] is of the kind lww-register", "incr", "motto");
      expectError("nothing is called [nobody]", "get", "nobody");
      expectError("there is no kind [list]", "get", "motto", "--kind", "list");
      expectError("1 to 1024 bytes", "set", "n".repeat(1_025), "1");
    }
    try (LocalClusterSupervisor _ = start()) {
      Awaitility.await("the count is back")
          .atMost(TIMEOUT)
          .untilAsserted(() -> expectOutput("3", "get", "visits"));
      expectOutput("\"carpe diem\"", "get", "motto");
      expectError("nothing is called [address]", "get", "address");
    }
  }
}
