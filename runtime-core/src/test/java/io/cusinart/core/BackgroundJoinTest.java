package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests nodes that start before their cluster, and clients that outlast it. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class BackgroundJoinTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  record NodeName() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer input, TaskContext context) {
      return context.node().value();
    }
  }

  private static Extensions notWaiting(String more) {
    return Extensions.NONE.withPlugins(
        PluginOptions.DEFAULT.withConfig(
            ConfigFactory.parseString("cusinart { node.wait-for-cluster = off\n" + more + " }")
                .withFallback(ReferenceConf.load("cusinart"))));
  }

  private static NodeSettings seededBy(int port) {
    return NodeSettings.defaults().withSeeds(List.of("127.0.0.1:" + port));
  }

  private static Cusinart startSeed(String name, int port) {
    return Cusinart.start(
        NodeSettings.defaults().withCluster("late").withName(name).withPort(port));
  }

  private static List<String> blockingChecks(Cusinart node) {
    return node.healthIssues().stream()
        .filter(HealthIssue::blocking)
        .map(HealthIssue::check)
        .toList();
  }

  private static Outcome<String> runTask(Cusinart node) {
    return Stages.join(node.engine().submit(new NodeName(), 0).outcome());
  }

  private static void assertRejectsWork(Cusinart node) {
    assertThat(node.self().state()).isEqualTo(NodeState.DOWN);
    assertThat(runTask(node)).isInstanceOf(Outcome.Rejected.class);
    assertThatThrownBy(() -> node.engine().mapAll(new NodeName(), List.of(1, 2)))
        .isInstanceOf(RuntimeFailure.class)
        .hasMessageContaining("not connected to its cluster");
    assertThat(blockingChecks(node)).isNotEmpty();
  }

  private static void awaitReady(Cusinart node, String worker) {
    await()
        .atMost(PATIENCE)
        .until(() ->
            node.self().state() == NodeState.UP
                && node.nodes().available().stream().anyMatch(n -> n.id().value().equals(worker))
                && blockingChecks(node).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientStartsBeforeItsClusterAndOutlastsItsRestart(boolean joins) throws IOException {
    int port = LoopbackPort.findFree();
    Extensions extensions = notWaiting("client.join = " + joins);
    try (Cusinart client = Cusinart.connect(seededBy(port), extensions, NodeHooks.NONE)) {
      assertRejectsWork(client);

      try (Cusinart _ = startSeed("first", port)) {
        awaitReady(client, "first");
        assertThat(client.engine().mapAll(new NodeName(), List.of(1))).containsExactly("first");
      }
      await().atMost(PATIENCE).until(() -> blockingChecks(client).contains("workers"));

      try (Cusinart _ = startSeed("second", port)) {
        awaitReady(client, "second");
        assertThat(client.engine().mapAll(new NodeName(), List.of(1))).containsExactly("second");
      }
    }
  }

  @Test
  void aWorkerStartsBeforeItsSeed() throws IOException {
    int port = LoopbackPort.findFree();
    NodeSettings settings = seededBy(port).withCluster("late").withName("early");
    try (Cusinart early = Cusinart.start(settings, notWaiting(""))) {
      assertRejectsWork(early);

      try (Cusinart seed = startSeed("seed", port)) {
        awaitReady(early, "seed");
        awaitReady(seed, "early");
        Options there = Options.DEFAULT.withTarget(Target.node("early"));
        assertThat(seed.engine().submit(new NodeName(), 0, there).join()).isEqualTo("early");
      }
    }
  }

  @Test
  void aNodeThatHasNeverJoinedCanBeClosed() throws IOException {
    NodeSettings settings = seededBy(LoopbackPort.findFree());
    Cusinart worker = Cusinart.start(settings, notWaiting(""));
    Cusinart client = Cusinart.connect(settings, notWaiting(""), NodeHooks.NONE);

    worker.close();
    client.close();

    assertThat(Stages.join(worker.whenEnded())).isTrue();
    assertThat(Stages.join(client.whenEnded())).isTrue();
  }

  @Test
  void wrongSettingsStillFailTheStart() throws IOException {
    NodeSettings settings = seededBy(LoopbackPort.findFree());
    assertThatThrownBy(() -> Cusinart.start(settings, notWaiting("node.services = [none]")))
        .hasMessageContaining("none");

    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      KernelSettings kernel = settings.kernel();
      NodeSettings clashing =
          settings.withKernel(
              kernel.withTransport(kernel.transport().withActorPort(taken.getLocalPort())));
      assertThatThrownBy(() -> Cusinart.start(clashing, notWaiting("")))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("actor-port");
    }
  }
}
