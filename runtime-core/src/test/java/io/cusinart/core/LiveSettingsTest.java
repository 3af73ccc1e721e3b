package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.console.Change;
import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.console.ConsoleClient;
import io.cusinart.core.console.DynamicConfigurator;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes settings of running nodes at their consoles. */
@Tag("cluster")
@Tag("slow")
final class LiveSettingsTest {

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @TempDir private Path directory;
  private LocalCluster cluster;

  @BeforeEach
  void start() {
    cluster =
        LocalCluster.start(
            2,
            NodeSettings.defaults(),
            settings ->
                Cusinart.start(
                    settings.withData(directory.resolve(settings.name().value()).toString())));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private ConfigurationView runCommand(int node, String line) {
    try (var client = new ConsoleClient(directory.resolve("local-" + node))) {
      return client.ask(line);
    }
  }

  private String ask(int node, String line) {
    return String.join("\n", runCommand(node, line).lines());
  }

  private String strategyOfOneMore() {
    return String.valueOf(
        cluster.engine().submit((String in, TaskContext _) -> in, "x", Options.DEFAULT).explain());
  }

  @Test
  void consoleListsAllKernelModulesAndAcceptsTheirValues() {
    assertThat(ask(1, "help"))
        .isEqualTo(
            "Modules:\n  Execution\n  Health\n  Membership\n  Scheduler\n  TCP\n"
                + "Type `help <module_name>' for more information.");
    for (String key : runCommand(1, "keys").lines()) {
      String value = ask(1, "get " + key);

      assertThat(runCommand(1, "set %s %s".formatted(key, value)).lines())
          .as(key)
          .hasSize(key.equals("Scheduler::Strategy") ? 2 : 1)
          .startsWith("%s is now %s.".formatted(key, value));
    }
  }

  /** Turns red when the initial scheduler stays in use although the console shows the new value. */
  @Test
  void changedBalancingStrategyAppliesToNewTasks() {
    assertThat(strategyOfOneMore()).contains("cost-aware");

    runCommand(1, "set Scheduler::Strategy round-robin");

    assertThat(strategyOfOneMore()).contains("round-robin");
  }

  /** Turns red when the streams do not restart, or restart before the answer has arrived. */
  @Test
  void restartedStreamsCarryTasksAgain() throws Exception {
    assertThat(ask(2, "set TCP::IdleTime 50s --all-nodes"))
        .isEqualTo(
            """
            local-1: TCP::IdleTime is now 50s.
            local-1: Restarting StreamManager.
            local-2: TCP::IdleTime is now 50s.
            local-2: Restarting StreamManager.\
            """);

    Options there = Options.DEFAULT.withTarget(Target.node("local-2"));
    Awaitility.await("tasks to reach local-2 after the restart")
        .atMost(PATIENCE)
        .pollDelay(Duration.ofMillis(500))
        .untilAsserted(() ->
            assertThat(
                    cluster
                        .engine()
                        .submit((String in, TaskContext _) -> in + "!", "x", there)
                        .result()
                        .toCompletableFuture()
                        .get())
                .isEqualTo("x!"));
    assertThat(ask(1, "get --all-nodes TCP::IdleTime")).isEqualTo("local-1: 50s\nlocal-2: 50s");
    assertThat(ask(1, "history")).contains("root at local-2".replace("root", user()));
  }

  private static String user() {
    return System.getProperty("user.name");
  }

  /** Turns red when the worker pools keep their initial size. */
  @Test
  void workerPoolsAreResizedWhileTheNodeRuns() {
    runCommand(1, "set Execution::CpuThreads 7");

    Awaitility.await("the node to report its processors")
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          try (var client =
              OperatorClient.of(
                  cluster.nodes().getLast().self().address(), NodeSettings.defaults())) {
            assertThat(client.status().nodes())
                .filteredOn(each -> each.node().id().value().equals("local-1"))
                .allSatisfy(each ->
                    assertThat(each.load()).isNotNull().extracting("processors").isEqualTo(7));
          }
        });
  }

  @Test
  void resetAndListReachAllNodes() {
    runCommand(1, "set Health::Failures 9 --all-nodes");
    assertThat(ask(2, "list Health --all-nodes"))
        .contains("local-1: Health::Failures = 9 (set for all nodes by " + user());

    assertThat(ask(2, "reset Health::Failures --all-nodes"))
        .isEqualTo(
            "local-1: Health::Failures is now %1$d.\nlocal-2: Health::Failures is now %1$d."
                .formatted(NodeSettings.defaults().kernel().health().failures()));
  }

  /** A module of an application. */
  private record Own(AtomicReference<String> value) implements DynamicConfigurator {
    @Override
    public String name() {
      return "Chat";
    }

    @Override
    public SortedMap<String, String> keys() {
      return new TreeMap<>(Map.of("Motd", "the greeting; any words"));
    }

    @Override
    public String get(String key) {
      return value.get();
    }

    @Override
    public Change change(String key, List<String> arguments) {
      String next = String.join(" ", arguments);
      return Change.of(next, () -> value.set(next));
    }
  }

  /** Turns red when stored settings are lost, or not applied to a module that registers later. */
  @Test
  void restartedNodeAppliesItsStoredSettings() {
    cluster.nodes().getFirst().configurators().register(new Own(new AtomicReference<>("hello")));
    runCommand(1, "set Chat::Motd good morning");
    runCommand(1, "set TCP::IdleTime 7s");
    runCommand(2, "set TCP::IdleTime 8s");

    cluster.close();
    start();

    assertThat(ask(1, "get TCP::IdleTime --all-nodes")).isEqualTo("local-1: 7s\nlocal-2: 8s");
    var value = new AtomicReference<>("hello");
    cluster.nodes().getFirst().configurators().register(new Own(value));
    assertThat(value).hasValue("good morning");
    assertThat(runCommand(1, "history").lines()).hasSize(2);
  }

  @Test
  void nodeWithACorruptSettingsFileDoesNotStart() throws Exception {
    Path data = directory.resolve("other");
    NodeSettings other = NodeSettings.defaults().withName("other").withData(data.toString());
    Cusinart.start(other).close();
    Files.writeString(data.resolve("settings"), "nonsense");

    assertThatThrownBy(() -> Cusinart.start(other)).isInstanceOf(RuntimeFailure.Corrupt.class);
  }
}
