package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.events.Event;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.ProtocolGuard;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real nodes beside members of Pekko Cluster that have the roles of other releases. */
@Tag("cluster")
@Tag("slow")
@Timeout(240)
final class ProtocolGuardTest {

  private static final Duration SOON = Duration.ofMinutes(1);
  private static final NodeSettings DEFAULTS = NodeSettings.defaults();

  @RegisterExtension final LogRecorder log = new LogRecorder(ProtocolGuard.class.getName());

  private final List<Runnable> cleanups = new ArrayList<>();

  @AfterEach
  void stop() {
    cleanups.reversed().forEach(Runnable::run);
  }

  private Cusinart start(NodeSettings settings) {
    Cusinart node = Cusinart.start(settings);
    cleanups.add(node::close);
    return node;
  }

  private Cluster startMember(String... roles) {
    Config config =
        NodeConfig.of(DEFAULTS, Optional.empty(), 1)
            .withValue("pekko.cluster.roles", ConfigValueFactory.fromIterable(List.of(roles)));
    var kit = ActorTestKit.create(DEFAULTS.cluster(), config);
    cleanups.add(() -> ActorTestKit.shutdown(kit.system(), SOON));
    kit.spawn(GossipPacer.create(new NodeManager()));
    return Cluster.get(kit.system());
  }

  private Cluster join(Cusinart seed, String... roles) {
    Cluster member = startMember(roles);
    try (var operator = OperatorClient.of(seed.self().address(), DEFAULTS)) {
      member.join(
          AddressFromURIString.parse(
              "pekko://%s@%s".formatted(DEFAULTS.cluster(), operator.introduction().actors())));
    }
    return member;
  }

  private static void awaitUp(Cluster member) {
    await().atMost(SOON).until(() -> member.selfMember().status().equals(MemberStatus.up()));
  }

  private static void awaitRemoval(Cluster member) {
    await()
        .atMost(SOON)
        .until(() -> CoordinatedShutdown.get(member.system()).getShutdownReason().isPresent());
  }

  /** Lets a member form a cluster, and returns the settings of a node that has it as its seed. */
  private NodeSettings form(Cluster founder) {
    Address actors = founder.selfAddress();
    founder.join(actors);
    awaitUp(founder);
    var introduction =
        new Introduction(
            DEFAULTS.cluster(),
            "founder",
            founder.selfUniqueAddress().longUid(),
            actors.getHost().orElseThrow() + ":" + actors.getPort().orElseThrow(),
            true,
            true,
            null,
            false);
    StreamManager streams = StreamManager.start(DEFAULTS.kernel().transport(), "127.0.0.1");
    cleanups.add(streams::close);
    var _ = OperatorService.create(streams, _ -> CompletableFuture.completedStage(introduction));
    return DEFAULTS.withName("new").withSeeds(List.of("127.0.0.1:" + streams.address().getPort()));
  }

  private static List<Event> refusalsAt(Cusinart worker) {
    try (var operator = OperatorClient.of(worker.self().address(), DEFAULTS)) {
      return operator.events(0, Duration.ZERO).page().events().stream()
          .filter(each -> each.kind().equals("refused"))
          .toList();
    }
  }

  @Test
  void workerRemovesOnlyTheMemberThatIsTooOldAndReportsItOnce() {
    Cusinart worker = start(DEFAULTS.withName("a"));
    start(DEFAULTS.withName("b").withSeeds(List.of(worker.self().address())).asClient());
    awaitUp(join(worker, "cusinart-name-previous", "cusinart-protocol-15"));
    awaitUp(join(worker, "foreign"));
    List<NodeInfo> before =
        await()
            .atMost(SOON)
            .until(
                worker.nodes()::nodes,
                all -> all.stream().filter(each -> each.state() == NodeState.UP).count() == 4);

    for (int attempt = 0; attempt < 2; attempt++) {
      awaitRemoval(join(worker, "cusinart-name-old", MemberRoles.WORKER));
    }

    await().atMost(SOON).untilAsserted(() -> assertThat(worker.nodes().nodes()).isEqualTo(before));
    String reason =
        "node old runs release 14 or earlier, and cannot join node a at %s, which runs release 16; start old with release 16"
            .formatted(worker.self().address());
    assertThat(log.lines()).containsExactly("Node [a] refuses [old]: " + reason);
    assertThat(refusalsAt(worker))
        .map(each -> each.node() + ": " + each.text())
        .containsExactly("old: " + reason);
  }

  /** A real node of that release would leave by itself. */
  @Test
  void memberThatIsTooNewIsNeverListedAsUpAndKeepsNobodyOut() {
    Cusinart worker = start(DEFAULTS.withName("a"));
    awaitUp(join(worker, "cusinart-name-later", "cusinart-protocol-18"));

    start(DEFAULTS.withName("b").withSeeds(List.of(worker.self().address())).asClient());

    await()
        .atMost(SOON)
        .untilAsserted(() ->
            assertThat(worker.nodes().nodes())
                .map(each -> each.id() + " " + each.state())
                .containsExactly("a UP", "b UP", "later JOINING"));
  }

  @Test
  void nodeLeavesAClusterThatIsTooOldAndRemovesNobody() {
    Cluster old = startMember("cusinart-name-old", MemberRoles.WORKER);
    NodeSettings settings = form(old);

    for (NodeSettings each : List.of(settings, settings.asClient())) {
      assertThatThrownBy(() -> start(each))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContainingAll(
              "node new runs release 16, and cannot join node old at",
              "upgrade the cluster to release 15 first");
      await().atMost(SOON).until(() -> old.state().members().size() == 1);
    }

    assertThat(old.selfMember().status()).isEqualTo(MemberStatus.up());
    assertThat(log.lines()).isEmpty();
  }

  @Test
  void nodeLeavesAClusterThatIsTooNew() {
    NodeSettings settings =
        form(startMember("cusinart-name-later", "cusinart-protocol-18", MemberRoles.WORKER));

    assertThatThrownBy(() -> start(settings))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("cannot join node later at", "start new with release 18");
  }
}
