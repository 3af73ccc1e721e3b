package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.transport.security.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a client is thin, and that it then behaves like one that is a member. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class ThinClientTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  record Add(Shared<Integer> addend) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) {
      return input + addend.get();
    }
  }

  @BeforeAll
  static void startCluster() {
    cluster = LocalCluster.start(2, NodeSettings.defaults().withCluster("thin"));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static Cusinart worker() {
    return cluster.nodes().getFirst();
  }

  private static NodeSettings seededBy(Cusinart seed) {
    return NodeSettings.defaults().withSeeds(List.of(seed.self().address()));
  }

  private static Cusinart connect(NodeSettings settings, boolean joins) {
    var config =
        ConfigFactory.parseString("cusinart.client.join = " + joins)
            .withFallback(ReferenceConf.load("cusinart"));
    return Cusinart.connect(
        settings,
        Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config)),
        NodeHooks.NONE);
  }

  private static boolean isThin(Cusinart client) {
    try {
      var _ = ActorAccess.of(client.services()).actors();
      return false;
    } catch (IllegalStateException noActors) {
      assertThat(noActors).hasMessageContaining("cusinart.client.join");
      return true;
    }
  }

  private static void assertRunsTasks(Cusinart client) {
    List<Integer> inputs = IntStream.range(0, 50).boxed().toList();
    try (Shared<Integer> addend = client.engine().share(100)) {
      assertThat(client.engine().mapAll(new Add(addend), inputs))
          .isEqualTo(inputs.stream().map(each -> each + 100).toList());
    }
  }

  private static boolean lists(Cusinart node, NodeInfo other) {
    return node.nodes().nodes().stream().anyMatch(n -> n.incarnation() == other.incarnation());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientWorksInBothModesAndIsListedUntilItCloses(boolean joins) {
    NodeInfo self;
    try (Cusinart client = connect(seededBy(worker()), joins)) {
      self = client.self();
      assertThat(isThin(client)).isEqualTo(!joins);
      assertThat(self.state()).isEqualTo(NodeState.UP);
      assertThat(client.nodes().available()).hasSize(2);
      assertRunsTasks(client);
      await().atMost(PATIENCE).until(() -> lists(worker(), self));

      try (var tool = OperatorClient.of(self.address(), NodeSettings.defaults())) {
        assertThat(tool.status().cluster()).isEqualTo("thin");
        assertThat(tool.tasks().node()).isEqualTo(self.id().value());
      }
    }
    await().atMost(PATIENCE).until(() -> !lists(worker(), self));
  }

  @Test
  void aRemovedClientEndsItsTasksAndContinuesAsANewIncarnation() {
    TaskGate gate = TaskGate.create();
    try (Cusinart client = connect(seededBy(worker()), false)) {
      NodeInfo before = client.self();
      TaskHandle<Integer> held =
          client
              .engine()
              .submit(gate.heldTask(), 1, Options.DEFAULT.withDelivery(Delivery.atMostOnce()));
      gate.awaitStarted(1);

      client.running().down();

      assertThat(Stages.join(held.outcome())).isInstanceOf(Outcome.Unknown.class);
      await()
          .atMost(PATIENCE)
          .until(() ->
              client.self().incarnation() != before.incarnation()
                  && client.self().state() == NodeState.UP);
      assertThat(client.self().id()).isEqualTo(before.id());
      assertThat(isThin(client)).isTrue();
      assertRunsTasks(client);
    } finally {
      gate.open();
    }
  }

  @Test
  void aClientWithAFixedPortIsAMemberAndCanBeASeed() throws IOException {
    try (Cusinart fixed = connect(seededBy(worker()).withPort(LoopbackPort.findFree()), false);
        Cusinart seeded = connect(seededBy(fixed), false)) {
      assertThat(isThin(fixed)).isFalse();
      assertRunsTasks(seeded);
    }
  }

  @Test
  void aClientJoinsAsAMemberIfAWorkerHasNoTaskChannels() {
    NodeSettings plain =
        NodeSettings.from(
            ConfigFactory.parseString("cusinart.transport.enabled = off")
                .withFallback(ReferenceConf.load("cusinart")));
    try (Cusinart worker = Cusinart.start(plain.withCluster("plain"));
        Cusinart client = connect(seededBy(worker), false)) {
      assertThat(isThin(client)).isFalse();
      assertRunsTasks(client);
    }
  }

  @Test
  void connectFailsAtOnceIfNoSeedAnswers() throws IOException {
    String address = "127.0.0.1:" + LoopbackPort.findFree();

    assertThatThrownBy(() -> connect(NodeSettings.defaults().withSeeds(List.of(address)), false))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("no node answers at " + address);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientKeepsTheNameOfItsCertificateUnlessItIsInUse(boolean joins, @TempDir Path directory) {
    var authority = TestAuthority.create("thin");
    NodeSettings secure =
        NodeSettings.defaults()
            .withName("w")
            .withTls("" + authority.node(directory.resolve("w"), "w"));
    try (Cusinart worker = Cusinart.start(secure)) {
      NodeSettings shared =
          seededBy(worker).withTls("" + authority.node(directory.resolve("ada"), "ada"));
      try (Cusinart first = connect(shared, joins);
          Cusinart second = connect(shared, joins)) {
        assertThat(first.self().id().value()).isEqualTo("ada");
        assertThat(second.self().id().value()).startsWith("ada.client-");
        assertRunsTasks(first);
        assertRunsTasks(second);
      }
    }
  }
}
