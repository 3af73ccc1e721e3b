package io.cusinart.core.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the witnesses of several nodes, which probe real sockets on the loopback address. */
@Timeout(30)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class DeathWitnessTest {

  private static final long SUSPECT = -3;
  private static final Duration QUIET_TIME = Duration.ofMillis(1_200);

  /** Timeout for answers that must arrive, even on a busy machine. */
  private static final Duration AMPLE = Duration.ofSeconds(2);

  private final ActorTestKit kit = ActorTestKit.create();
  private final List<StreamManager> streams = new ArrayList<>();
  private final Map<Long, ActorRef<DeathWitness.Command>> witnesses = new HashMap<>();
  private final List<Long> down = new CopyOnWriteArrayList<>();
  private final NodeManager nodes = new NodeManager();

  private Duration timeout = DeathWitness.REPLY_TIMEOUT;

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    streams.forEach(StreamManager::close);
  }

  private static NodeInfo info(long incarnation, boolean worker, NodeState state) {
    return new NodeInfo(new NodeId("n" + incarnation), incarnation, "h:1", Set.of(), worker, state);
  }

  private void member(long incarnation, boolean worker) {
    nodes.register(info(incarnation, worker, NodeState.UP), "");
    nodes.enrol(incarnation);
  }

  /**
   * Starts the witness of a node. Without {@code probes} its transport is closed, so that it cannot
   * probe.
   */
  private ActorRef<DeathWitness.Command> node(long incarnation, boolean worker, boolean probes) {
    var own = StreamManager.start(NodeSettings.defaults().kernel().transport(), "127.0.0.1");
    streams.add(own);
    if (!probes) {
      own.close();
    }
    member(incarnation, worker);
    ActorRef<DeathWitness.Command> witness =
        kit.spawn(
            DeathWitness.create(
                new DeathWitness.Collaborators(
                    incarnation,
                    nodes,
                    own,
                    each -> witness(each.incarnation()),
                    down::add,
                    timeout)));
    witnesses.put(incarnation, witness);
    return witness;
  }

  private ActorRef<DeathWitness.Command> witness(long incarnation) {
    return witnesses.getOrDefault(incarnation, kit.system().deadLetters());
  }

  /** Reports a refused connection to a port without a listener. */
  private static DeathWitness.ConnectionRefused refused() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new DeathWitness.ConnectionRefused(SUSPECT, "127.0.0.1", socket.getLocalPort());
    }
  }

  private void assertNoNodeIsMarkedDown() {
    Duration longer = timeout.plus(QUIET_TIME);
    await().during(longer).atMost(longer.multipliedBy(4)).until(down::isEmpty);
  }

  @Test
  void majorityOfRefusedConnectionsMarksTheNodeDownOnce() throws IOException {
    timeout = AMPLE;
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    var _ = node(2, true, true);
    var _ = node(4, true, true);

    first.tell(refused());

    await().until(() -> !down.isEmpty());
    await().during(QUIET_TIME).until(() -> down.equals(List.of(SUSPECT)));
  }

  // Turns red when the suspect is not counted, or half of the workers are enough.
  @Test
  void singleWitnessOfTwoWorkersMarksNoNodeDown() throws IOException {
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> only = node(1, true, true);

    only.tell(refused());

    assertNoNodeIsMarkedDown();
  }

  // Turns red when a missing reply counts as a refused connection.
  @Test
  void missingReplyDoesNotCountAsRefusedConnection() throws IOException {
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    var _ = node(2, true, false);
    var _ = node(4, true, false);

    first.tell(refused());

    assertNoNodeIsMarkedDown();
  }

  // Turns red when witnesses confirm the report without a probe of their own.
  @Test
  void nodeIsNotMarkedDownWhenItsPortAcceptsConnections() throws IOException {
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    var _ = node(2, true, true);
    try (var socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      first.tell(new DeathWitness.ConnectionRefused(SUSPECT, "127.0.0.1", socket.getLocalPort()));

      assertNoNodeIsMarkedDown();
    }
  }

  // Turns red when a client's own report counts: one of three workers would then be a majority.
  @Test
  void clientStartsAnInvestigationButDoesNotCount() throws IOException {
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> client = node(9, false, true);
    var _ = node(1, true, true);
    var _ = node(2, true, false);
    client.tell(refused());
    assertNoNodeIsMarkedDown();

    var _ = node(2, true, true);
    await("the investigation has ended").pollDelay(Duration.ofSeconds(2)).until(() -> true);
    client.tell(refused());

    await().until(() -> down.equals(List.of(SUSPECT)));
  }

  // Turns red when reports of strangers or of the suspect itself count.
  @Test
  void onlyReportsOfOtherWorkersCount() throws IOException {
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    var _ = node(2, true, false);

    first.tell(refused());
    first.tell(new DeathWitness.Looked(SUSPECT, 77, true));
    first.tell(new DeathWitness.Looked(SUSPECT, 78, true));
    first.tell(new DeathWitness.Looked(SUSPECT, SUSPECT, true));

    assertNoNodeIsMarkedDown();
  }

  // Workers with the transport disabled have no witness, so the resolver decides. Turns red when
  // only the workers that answer are counted: a minority could then mark a node down.
  @Test
  void workersWithoutAWitnessCountTowardsTheMajority() throws IOException {
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    member(2, true);
    member(4, true);
    var _ = node(5, true, true);

    first.tell(refused());

    assertNoNodeIsMarkedDown();
  }

  // Turns red when reports are kept in a list: one worker would outvote the others.
  @Test
  void repeatedReportsOfOneWorkerCountOnce() throws IOException {
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    var _ = node(2, true, false);

    first.tell(refused());
    first.tell(new DeathWitness.Looked(SUSPECT, 1, true));
    first.tell(new DeathWitness.Looked(SUSPECT, 1, true));

    assertNoNodeIsMarkedDown();
  }

  // Turns red when a leaving node is marked down: it closes its port before it leaves.
  @Test
  void leavingNodeIsNotMarkedDown() throws IOException {
    member(SUSPECT, true);
    nodes.register(info(SUSPECT, true, NodeState.DRAINING), "");
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    var _ = node(2, true, true);

    first.tell(refused());

    assertNoNodeIsMarkedDown();
  }

  // Turns red when the node itself is not asked: a firewall in front of its port would get it
  // marked down.
  @Test
  void nodeThatAnswersIsNotMarkedDownAlthoughItsPortRefuses() throws IOException {
    timeout = AMPLE;
    var _ = node(SUSPECT, true, true);
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    var _ = node(2, true, true);
    var _ = node(4, true, true);

    first.tell(refused());

    assertNoNodeIsMarkedDown();
  }

  // Turns red when the first refused connection suffices: a short link failure would get the node
  // marked down.
  @Test
  void silentNodeIsNotMarkedDownWhenItsPortAcceptsAgain() throws IOException {
    timeout = Duration.ofSeconds(3);
    member(SUSPECT, true);
    ActorRef<DeathWitness.Command> first = node(1, true, true);
    var _ = node(2, true, true);
    var _ = node(4, true, true);
    var refused = refused();

    first.tell(refused);
    await("a short link failure").pollDelay(Duration.ofMillis(100)).until(() -> true);
    try (var _ = new ServerSocket(refused.port(), 10, InetAddress.getLoopbackAddress())) {
      assertNoNodeIsMarkedDown();
    }
  }

  @Test
  void witnessProbesTheAddressAndReportsTheResult() throws IOException {
    member(SUSPECT, true);
    TestProbe<DeathWitness.Looked> asker = kit.createTestProbe();
    ActorRef<DeathWitness.Command> witness = node(1, true, true);
    var refused = refused();

    witness.tell(new DeathWitness.Look(SUSPECT, refused.host(), refused.port(), asker.ref()));
    asker.expectMessage(new DeathWitness.Looked(SUSPECT, 1, true));
    witness.tell(
        new DeathWitness.Look(
            SUSPECT, "127.0.0.1", streams.getFirst().address().getPort(), asker.ref()));
    asker.expectMessage(new DeathWitness.Looked(SUSPECT, 1, false));
    assertThat(down).isEmpty();
  }
}
