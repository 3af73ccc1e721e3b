package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.up.LocalClusterSettings;
import io.cusinart.cli.up.LocalClusterSupervisor;
import io.cusinart.cli.up.NodeProcessCommands;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ctl}, run against real node processes. */
@Tag("slow")
final class CtlIT extends CommandFixture {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private int runWithStdin(String lines, String... args) {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)));
    try {
      return run(args);
    } finally {
      System.setIn(before);
    }
  }

  /** Fails if a change is not stored, or if the socket of a killed node prevents its restart. */
  @Test
  void settingOfAllNodesSurvivesTheKillAndRestartOfANode(@TempDir Path directory) {
    var commands = new NodeProcessCommands(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"));
    LocalClusterSettings settings =
        LocalClusterSettings.of(2, directory, commands).withFirstRestartDelay(Duration.ZERO);
    String dir = directory.toString();
    try (LocalClusterSupervisor supervisor = LocalClusterSupervisor.start(settings)) {
      supervisor.awaitAllUp(TIMEOUT);
      assertThat(run("ctl", "--dir", dir, "get", "TCP::MaxConnections")).isZero();
      assertThat(out).isEqualTo("1024\n");
      assertThat(err).isEqualTo("cusinart ctl: connected to node-1; --node NAME selects another\n");
      Awaitility.await("both are members")
          .atMost(TIMEOUT)
          .until(() ->
              run("ctl", "--dir", dir, "--all-nodes", "set", "Health::Failures", "7") == 0
                  && out.equals(
                      "node-1: Health::Failures is now 7.\nnode-2: Health::Failures is now 7.\n"));

      supervisor.kill("node-1");
      Awaitility.await("node-1 is up again")
          .atMost(TIMEOUT)
          .until(() ->
              supervisor.restartsOf("node-1") == 1
                  && supervisor.nodes().getFirst().state() == NodeStatus.State.UP);

      assertThat(run("ctl", "--dir", dir, "--node", "node-1", "get", "Health::Failures")).isZero();
      assertThat(out).isEqualTo("7\n");
      assertThat(run("ctl", "--dir", dir, "--node", "node-1", "history")).isZero();
      assertThat(out).contains("Health::Failures: 4 -> 7");
    }
    assertThat(run("ctl", "--dir", dir, "help")).isEqualTo(1);
    assertThat(err).contains("is `up` running").hasLineCount(1);
  }

  private static JavaProcess startNode(ProcessGroup group, Path data) {
    JavaProcess node =
        group.start(
            JavaCommand.of(Main.class)
                .quickJvm()
                .withAotCache()
                .withArgs("node", "--name", "only", "--data", data.toString()));
    node.awaitLine(text -> text.startsWith("node only is up at"), "up", TIMEOUT);
    return node;
  }

  /** Checks the output against the one that users know, and what a script sees of a refusal. */
  @Test
  void commandsFromStdinAreCarriedOutOneByOne(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("d");
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess node = startNode(group, data);
      String dir = data.toString();

      String lines =
          """
          get TCP::MaxConnections
          set TCP::MaxConnections 1000
          help
          exit
          get Health::Failures
          """;
      assertThat(runWithStdin(lines, "ctl", "--dir", dir)).as(err).isZero();
      assertThat(out)
          .isEqualTo(
              """
              1024
              TCP::MaxConnections is now 1000.
              Modules:
                Execution
                Health
                Logging
                Membership
                Scheduler
                TCP
              Type `help <module_name>' for more information.
              """);
      assertThat(err).isEmpty();

      assertThat(runWithStdin("get No::Such\nget TCP::MaxConnections\n", "ctl", "--dir", dir))
          .isOne();
      assertThat(out).isEqualTo("1000\n");
      assertThat(err).startsWith("there is no module [No]").hasLineCount(1);

      assertThat(run("ctl", "--dir", dir, "set", "Logging::root", "DEBUG")).isOne();
      assertThat(err).contains("Continue? (confirm with --yes)");
      assertThat(run("ctl", "--dir", dir, "set", "Logging::io.cusinart.core.node", "INFO"))
          .isZero();
      assertThat(run("ctl", "--dir", dir, "get", "Logging::io.cusinart.core.node")).isZero();
      assertThat(out).isEqualTo("INFO\n");

      node.terminate();
      assertThat(node.awaitExit(TIMEOUT)).isEqualTo(143);
      assertThat(Files.exists(data.resolve("console.sock"))).isFalse();
    }
  }
}
