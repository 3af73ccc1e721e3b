package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.up.LocalClusterSettings;
import io.cusinart.cli.up.LocalClusterSupervisor;
import io.cusinart.cli.up.NodeProcessCommands;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.cli.up.SupervisorEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cusinart drain}, run against real node processes. */
@Tag("slow")
final class DrainIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String SLEEP = "io.cusinart.samples.outcomes.CancellableSleep";

  /**
   * Fails if the supervisor restarts a drained node as if it had died, or if the only worker is
   * drained without a warning.
   */
  @Test
  void drainedNodeCompletesItsTasksLeavesAndIsNotRestarted(@TempDir Path directory)
      throws Exception {
    var commands = new NodeProcessCommands(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"));
    Queue<SupervisorEvent> events = new ConcurrentLinkedQueue<>();
    LocalClusterSettings settings =
        LocalClusterSettings.of(2, directory, commands)
            .withFirstRestartDelay(Duration.ZERO)
            .withListener(events::add);
    String dir = directory.toString();
    try (LocalClusterSupervisor supervisor = LocalClusterSupervisor.start(settings)) {
      supervisor.awaitAllUp(TIMEOUT);
      Awaitility.await("both nodes in status")
          .atMost(TIMEOUT)
          .until(() -> countTableLines(dir) == 4);
      String at = supervisor.nodes().get(1).nodeEndpoint();
      var task =
          CompletableFuture.supplyAsync(
              () -> CliResult.of("run", SLEEP, "--input", "2", "--at", at));
      Awaitility.await("the task runs")
          .until(() -> CliResult.of("tasks", at).out().contains("running"));

      CliResult unknown = CliResult.of("drain", "node-3", "--dir", dir);
      assertThat(unknown.status()).isEqualTo(1);
      assertThat(unknown.err())
          .isEqualTo(
              "cusinart drain: there is no node [node-3] in cluster cusinart; there are node-1,"
                  + " node-2\n");
      CliResult preview = CliResult.of("drain", "node-2", "--dry-run", "--dir", dir);
      assertThat(preview.status()).isZero();
      assertThat(preview.out()).startsWith("node-2 would drain: 0 waiting would move, ");
      assertThat(supervisor.nodes().get(1).state()).isEqualTo(NodeStatus.State.UP);

      CliResult drained = CliResult.of("drain", "node-2", "--dir", dir);
      assertThat(drained.status()).as(drained.err()).isZero();
      assertThat(drained.out()).contains("node-2 drains: ", "node-2 has left after ");
      assertThat(task.get(30, TimeUnit.SECONDS).status()).as("the task's command").isZero();
      Awaitility.await("node-2 stays out")
          .atMost(TIMEOUT)
          .until(() -> supervisor.nodes().get(1).state() == NodeStatus.State.LEFT);
      assertThat(events).noneMatch(SupervisorEvent.NodeDied.class::isInstance);

      CliResult last = CliResult.of("drain", "node-1", "--dir", dir);
      assertThat(last.status()).isEqualTo(1);
      assertThat(last.err())
          .isEqualTo(
              "cusinart drain: node-1 is the only worker that is up; start another one first, or"
                  + " drain it anyway with --force\n");
    }
  }

  private static long countTableLines(String dir) {
    String status = CliResult.of("status", "--dir", dir).out();
    return status.lines().filter(line -> !line.startsWith("memory of")).count();
  }
}
