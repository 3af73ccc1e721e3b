package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.console.ConsoleServer;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.healing.plan.HealingSettings;
import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.healing.plan.RecoveryStep.RestartNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The provisioner, the console and the liveness check of {@code up}, with processes that are no
 * nodes.
 */
final class SupervisorProvisionerTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final RestartPolicy THREE_FAILURES =
      new RestartPolicy(
          Duration.ZERO, Duration.ofMillis(1), Duration.ofHours(1), Duration.ofHours(1), 3);

  private final Path directory;
  private final LocalClusterSupervisor supervisor;
  private final SupervisorConsole console;
  private final ConsoleServer server;
  private final SupervisorClient client;

  /** Starts node-1. Node-2 dies at every start, and node-3 has no certificate. */
  SupervisorProvisionerTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory.resolve("ca/node-2"));
    this.supervisor =
        LocalClusterSupervisor.start(
            LocalClusterSettings.of(
                    1,
                    directory,
                    spec -> FakeNode.command(spec.name().equals("node-1") ? "good" : "crash", spec))
                .withPolicy(THREE_FAILURES));
    KernelSettings kernel =
        NodeSettings.defaults().withTls(directory.resolve("ca").toString()).kernel();
    this.console =
        new SupervisorConsole(
            new SupervisorProvisioner(supervisor, kernel),
            new FaultInjector(supervisor, Optional.empty()));
    this.server = console.listenIn(directory);
    this.client = new SupervisorClient(directory);
    supervisor.awaitAllUp(TIMEOUT);
  }

  @AfterEach
  void stopCluster() {
    client.close();
    server.close();
    supervisor.close();
  }

  private void awaitLastNodeFailed() {
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> supervisor.nodes().getLast().state() == NodeStatus.State.FAILED);
  }

  @Test
  void aStepOnAnOldVersionOrForAnotherProcessIsRefused() {
    ProvisionedNodes old = client.observeNodes();
    assertThat(client.applyStep(old.version(), new RestartNode("node-1", 0))).isFalse();
    assertThat(client.applyStep(old.version(), new AddNode())).isTrue();
    assertThat(client.applyStep(old.version(), new RemoveNode("node-1"))).isFalse();
    assertThat(supervisor.nodes().getFirst().state()).isEqualTo(NodeStatus.State.UP);
  }

  @Test
  void anAddedNodeThatDiesAtEveryStartIsGivenUpAndCanBeRemoved() {
    assertThat(client.applyStep(client.observeNodes().version(), new AddNode())).isTrue();
    awaitLastNodeFailed();
    assertThat(supervisor.restartsOf("node-2")).isEqualTo(2);

    assertThat(client.applyStep(client.observeNodes().version(), new RemoveNode("node-2")))
        .isTrue();
    assertThat(ClusterFile.read(directory).nodes()).map(NodeStatus::name).containsExactly("node-1");
  }

  @Test
  void restartsByTheReconcilerAndForSilenceShareOneLimit() {
    ProvisionedNodes seen = client.observeNodes();
    assertThat(
            client.applyStep(
                seen.version(), new RestartNode("node-1", seen.nodes().getFirst().process())))
        .isTrue();
    HangDetector.start(
        supervisor,
        ClusterToml.parse("test", "healing = {interval = '100 ms', silence = '200 ms'}")
            .of(HealingSettings::from),
        _ -> false);

    awaitLastNodeFailed();
    assertThat(supervisor.restartsOf("node-1")).isEqualTo(2);
  }

  @Test
  void wrongCommandsForUpAreRefusedWithTheirCureAndChangeNothing() {
    Map.of(
            "set Cluster::Nodes 0",
            "from 1 to 100 but is [0]",
            "set Cluster::Nodes many",
            "but is [many]",
            "set Cluster::Nodes",
            "the syntax is",
            "get Cluster::Size",
            "it has Nodes",
            "set Cluster::Nodes 3",
            "ca issue node-3",
            "fault partition node-1",
            "--relays",
            "fault kill node-9",
            "there is no node")
        .forEach((line, cure) -> {
          ConfigurationView reply = console.answer(line, "test");
          assertThat(reply.kind()).isEqualTo(ConfigurationView.Kind.REFUSED);
          assertThat(reply.lines()).singleElement().asString().contains(cure);
        });
    assertThat(console.answer("get Cluster::Nodes", "test").lines()).containsExactly("1");
  }
}
