package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;

/**
 * Three workers and a client, between which Artery's test mode drops messages. The tests wait side
 * by side, but the class runs alone, because the test mode is a system property.
 */
@Tag("long")
@Timeout(120)
@Tag("required")
final class BadLinkTest {

  private static final String TEST_MODE = "pekko.remote.artery.advanced.test-mode";

  @BeforeAll
  static void enableTestMode() {
    System.setProperty(TEST_MODE, "on");
    ConfigFactory.invalidateCaches();
  }

  @AfterAll
  static void disableTestMode() {
    System.clearProperty(TEST_MODE);
    ConfigFactory.invalidateCaches();
  }

  @Test
  @Execution(CONCURRENT)
  void badLinkBetweenWorkersRemovesOneOfThem() throws Exception {
    assertThat(removedByCutting(1, 2)).hasSize(1).isSubsetOf(1, 2);
  }

  @Test
  @Execution(CONCURRENT)
  void workerThatOnlyTheClientReachesIsRemovedAlone() throws Exception {
    assertThat(removedByCutting(0, 1, 2)).containsExactly(0);
  }

  @Test
  @Execution(CONCURRENT)
  void clientWithBadLinksRemovesNoMember() throws Exception {
    try (LocalCluster cluster = Cusinart.local(3);
        Cusinart client = startClient(cluster)) {
      List<Cusinart> nodes = Stream.concat(cluster.nodes().stream(), Stream.of(client)).toList();
      List<Long> before = incarnations(nodes);
      await().atMost(Duration.ofSeconds(30)).until(() -> allAreUp(nodes));

      dropMessages(client, nodes.get(1));
      dropMessages(client, nodes.get(2));

      Duration removal = NodeSettings.defaults().kernel().cluster().removeAfter().plusSeconds(5);
      await()
          .during(removal)
          .atMost(removal.multipliedBy(2))
          .until(() -> incarnations(nodes).equals(before) && allAreUp(nodes));

      // With bad links, the client would wait for a timeout when it leaves.
      passMessages(client, nodes.get(1));
      passMessages(client, nodes.get(2));
    }
  }

  private static Cusinart startClient(LocalCluster cluster) {
    return Cusinart.start(
        NodeSettings.defaults()
            .withName("client")
            .asClient()
            .withSeeds(List.of(cluster.nodes().getFirst().self().address())));
  }

  /** Cuts links, and returns the nodes that have a new incarnation once all are members again. */
  private static List<Integer> removedByCutting(int one, int... others) throws Exception {
    try (LocalCluster cluster = Cusinart.local(3);
        Cusinart client = startClient(cluster)) {
      List<Cusinart> nodes = Stream.concat(cluster.nodes().stream(), Stream.of(client)).toList();
      List<Long> before = incarnations(nodes);
      for (int other : others) {
        dropMessages(nodes.get(one), nodes.get(other));
      }
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> !incarnations(nodes).equals(before) && allAreUp(nodes));
      List<Long> after = incarnations(nodes);
      return IntStream.range(0, nodes.size())
          .filter(i -> !before.get(i).equals(after.get(i)))
          .boxed()
          .toList();
    }
  }

  private static List<Long> incarnations(List<Cusinart> nodes) {
    return nodes.stream().map(each -> each.self().incarnation()).toList();
  }

  private static boolean allAreUp(List<Cusinart> nodes) {
    return nodes.stream()
        .allMatch(node ->
            node.nodes().nodes().stream()
                .filter(each -> each.state() == NodeState.UP)
                .map(NodeInfo::incarnation)
                .toList()
                .containsAll(incarnations(nodes)));
  }

  @SuppressWarnings("deprecation") // See throttle.
  private static void dropMessages(Cusinart one, Cusinart other) throws Exception {
    throttle(one, other, ThrottlerTransportAdapter.blackholeThrottleMode());
  }

  @SuppressWarnings("deprecation") // See throttle.
  private static void passMessages(Cusinart one, Cusinart other) throws Exception {
    throttle(one, other, ThrottlerTransportAdapter.unthrottledThrottleMode());
  }

  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of classic remoting.
  private static void throttle(
      Cusinart one, Cusinart other, ThrottlerTransportAdapter.ThrottleMode mode) throws Exception {
    // Java source cannot name this nested Scala object.
    var both =
        (ThrottlerTransportAdapter.Direction)
            Class.forName(ThrottlerTransportAdapter.Direction.class.getName() + "$Both$")
                .getField("MODULE$")
                .get(null);
    var command =
        new ThrottlerTransportAdapter.SetThrottle(clusterOf(other).selfAddress(), both, mode);
    var _ =
        ((RemoteActorRefProvider) clusterOf(one).system().provider())
            .transport()
            .managementCommand(command);
  }

  private static Cluster clusterOf(Cusinart node) {
    return Cluster.get(ActorAccess.of(node.services()).actors());
  }
}
