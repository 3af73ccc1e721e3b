package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cusinart kvs-server} in a process of its own, and {@code cusinart kvs} against it. */
final class KvsIT extends CommandFixture {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path data;

  /** Starts a server on free ports and returns the address for commands. */
  private String start(ProcessGroup processes) {
    JavaProcess server =
        processes.start(
            JavaCommand.of(Main.class)
                .quickJvm()
                .withAotCache()
                .withArgs(
                    List.of(
                        "kvs-server",
                        "--name",
                        "one",
                        "--resp-port",
                        "0",
                        "--data",
                        data.toString())));
    var _ = server.awaitLine(text -> text.startsWith("Listening on port "), "a port", TIMEOUT);
    String up = server.awaitLine(text -> text.contains(" is up at "), "up", TIMEOUT);
    assertThat(server.lines()).contains("Data is in " + data);
    return up.replaceAll(".* up at (\\S+),.*", "$1");
  }

  private void expectOutput(String expected, String... words) {
    assertThat(run(words)).as(err).isZero();
    assertThat(out).isEqualTo(expected + "\n");
  }

  @Test
  @Tag("long")
  void exampleOfTheGuideRunsWithSubmit() {
    try (ProcessGroup processes = ProcessGroup.open()) {
      String example = Path.of("../examples/Sessions.java").toAbsolutePath().toString();
      JavaProcess program =
          processes.start(
              JavaCommand.of(Main.class)
                  .quickJvm()
                  .withArgs("submit", "--at", start(processes), example));

      assertThat(program.awaitExit(TIMEOUT)).as("%s", program.lines()).isZero();
      assertThat(program.lines()).contains("login 1 of ada", "request of ada", "open sessions: 0");
    }
  }

  @Test
  void valueIsThereAfterTheServerWasKilledAndStartedAgain() {
    try (ProcessGroup processes = ProcessGroup.open()) {
      String address = start(processes);
      expectOutput("created", "kvs", "--at", address, "put", "greeting", "hello");
    }
    try (ProcessGroup processes = ProcessGroup.open()) {
      String address = start(processes);
      Awaitility.await("the shards have leaders again")
          .atMost(TIMEOUT)
          .untilAsserted(() -> expectOutput("hello", "kvs", "--at", address, "get", "greeting"));
    }
  }
}
