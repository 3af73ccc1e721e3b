package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.Option;

/** Seven workers, which is two more than the largest cluster in which all monitor each other. */
@Tag("cluster")
@Timeout(180)
@Tag("slow")
final class LargerClusterTest {
  private static final int WORKERS = 7;
  private static final Duration SOON = Duration.ofSeconds(60);

  private static LocalCluster cluster;

  record Length() implements DistributedComputation<byte[], Integer> {
    @Override
    public Integer execute(byte[] input, TaskContext context) {
      return input.length;
    }
  }

  @BeforeAll
  static void start() {
    cluster = Cusinart.local(WORKERS);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static ActorSystem<?> actorsOf(Cusinart node) {
    return ActorAccess.of(node.services()).actors();
  }

  /** The input is too large for an actor message, so each task has to wait for its channel. */
  @Test
  void firstTasksOfAnIdleWorkerReachTheWorkersToWhichItHadNoChannel() {
    var outcomes = cluster.nodes().get(1).engine().broadcast(new Length(), new byte[1 << 20]);

    assertThat(outcomes.values())
        .hasSize(WORKERS)
        .allSatisfy(each -> assertThat(each.toCompletableFuture().join()).isEqualTo(1 << 20));
  }

  @Test
  void statusOfAnIdleWorkerHasTheLoadOfAllWorkers() {
    NodeInfo asked = cluster.nodes().get(2).self();

    try (var tool = OperatorClient.of(asked.address(), NodeSettings.defaults())) {
      await()
          .atMost(SOON)
          .untilAsserted(() ->
              assertThat(tool.status().nodes().stream().filter(each -> each.node().worker()))
                  .hasSize(WORKERS)
                  .allSatisfy(each -> assertThat(each.load()).isNotNull()));
    }
  }

  @Test
  void executorsAreNotRegisteredWhileNoMemberNeedsTheReceptionist() {
    ActorSystem<?> system = actorsOf(cluster.nodes().getFirst());
    TestProbe<Receptionist.Listing> listing = TestProbe.create(system);

    system.receptionist().tell(Receptionist.find(TaskExecutor.KEY, listing.ref()));

    assertThat(listing.receiveMessage(SOON).getAllServiceInstances(TaskExecutor.KEY)).isEmpty();
  }

  /** A member that is marked as down before it is up cannot have completed its start. */
  @Test
  void clientThatIsRemovedWhileItStartsTriesAgain() {
    Cusinart seed = cluster.nodes().getFirst();

    var removed = new CompletableFuture<Long>();

    try (var _ =
            seed.nodes()
                .onChange(nodes ->
                    nodes.stream()
                        .filter(each -> !each.worker() && removed.complete(each.incarnation()))
                        .forEach(each -> down(seed, each)));
        Cusinart client =
            Cusinart.start(
                NodeSettings.defaults()
                    .withName("client")
                    .asClient()
                    .withSeeds(List.of(seed.self().address())))) {
      await().atMost(SOON).until(() -> client.self().incarnation() != removed.join());
    }
  }

  @Test
  void workerStaysAndClientRejoinsWhenTheClientQuarantinesTheWorker() {
    Cusinart worker = cluster.nodes().get(3);
    long workerBefore = worker.self().incarnation();

    try (Cusinart client = startClient("quarantining")) {
      long clientBefore = client.self().incarnation();
      quarantine(client, worker);

      await().atMost(SOON).until(() -> client.self().incarnation() != clientBefore);
    }

    assertThat(worker.self().incarnation()).isEqualTo(workerBefore);
    assertThat(worker.self().state()).isEqualTo(NodeState.UP);
  }

  @Test
  @Tag("long")
  void memberRejoinsWhenAWorkerQuarantinesIt() {
    try (Cusinart client = startClient("quarantined")) {
      long before = client.self().incarnation();
      quarantine(cluster.nodes().getFirst(), client);

      await().atMost(SOON).until(() -> client.self().incarnation() != before);
    }
  }

  private static Cusinart startClient(String name) {
    return Cusinart.start(
        NodeSettings.defaults()
            .withName(name)
            .asClient()
            .withSeeds(List.of(cluster.nodes().getFirst().self().address())));
  }

  private static void quarantine(Cusinart observer, Cusinart subject) {
    quarantine(Cluster.get(actorsOf(observer)), Cluster.get(actorsOf(subject)));
  }

  /** Artery quarantines only a member with which it has completed a handshake. */
  static void quarantine(Cluster from, Cluster subject) {
    Address address = subject.selfAddress();
    from.system().actorSelection(address + "/user").resolveOne(SOON).toCompletableFuture().join();
    ((RemoteActorRefProvider) from.system().provider())
        .quarantine(
            address, Option.apply(subject.selfUniqueAddress().longUid()), "asked for by a test");
  }

  private static void down(Cusinart seed, NodeInfo node) {
    String actors = ((NodeManager) seed.nodes()).actorsOf(node.incarnation()).orElseThrow();
    Cluster.get(actorsOf(seed)).down(ActorPaths.fromString(actors).address());
  }
}
