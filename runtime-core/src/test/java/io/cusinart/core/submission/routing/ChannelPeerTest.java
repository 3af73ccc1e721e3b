package io.cusinart.core.submission.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens a channel to one node where another answers, with a valid certificate of its own. */
@Timeout(60)
final class ChannelPeerTest {

  private static final long INCARNATION = 7;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final ActorTestKit kit = ActorTestKit.create();
  private final TestAuthority authority = TestAuthority.create("ours");
  private final NodeManager nodes = new NodeManager();
  private final TestProbe<TaskExecutor.Command> executor = kit.createTestProbe();
  private final TestProbe<SubmitterActor.Command> submitter = kit.createTestProbe();
  @TempDir private Path directory;

  private StreamManager start(String name) {
    return StreamManager.start(
        NodeSettings.defaults().kernel().transport(),
        "127.0.0.1",
        0,
        Optional.of(TlsIdentity.load(authority.node(directory, name), InstantSource.system())));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  /** Starts a supervisor that needs a channel to the node with this name. */
  private void startSupervisor(StreamManager from, String wanted) {
    nodes.register(
        new NodeInfo(new NodeId(wanted), INCARNATION, "h:1", Set.of(), true, NodeState.UP), "");
    nodes.enrol(INCARNATION);
    TestProbe<DeathWitness.Command> witness = kit.createTestProbe();
    var supervisor =
        new SupervisorFixture(kit, from, nodes, witness.ref(), submitter.ref(), _ -> {});
    supervisor.openChannel(INCARNATION, executor.ref());
  }

  /** Answers the next request for a channel with an offer that leads to this address. */
  private void offer(StreamManager there, long token) {
    executor
        .expectMessageClass(TaskExecutor.OpenChannel.class, PATIENCE)
        .replyTo()
        .tell(
            new TaskExecutor.ChannelOffered(
                INCARNATION, "127.0.0.1", there.address().getPort(), token, 1 << 20));
  }

  /**
   * Fails (a channel opens) if ChannelSupervisor does not tell StreamManager which node it expects.
   */
  @Test
  void channelIsNotOpenedToAnotherNodeAtTheSameAddress() {
    try (StreamManager there = start("another");
        StreamManager here = start("client")) {
      ChannelServer server = ChannelServer.create(there, INCARNATION, 1 << 20);
      startSupervisor(here, "worker");
      offer(there, server.grant((_, _) -> {}, _ -> {}));

      // A second request shows that the first offer led to nothing.
      executor.expectMessageClass(TaskExecutor.OpenChannel.class, PATIENCE);

      SubmitterActor.Command told = submitter.receiveMessage(PATIENCE);
      assertThat(told).isNotInstanceOf(SubmitterActor.ChannelUp.class);
    }
  }

  @Test
  void channelIsOpenedToTheExpectedNode() {
    try (StreamManager there = start("worker");
        StreamManager here = start("client")) {
      ChannelServer server = ChannelServer.create(there, INCARNATION, 1 << 20);
      startSupervisor(here, "worker");
      offer(there, server.grant((_, _) -> {}, _ -> {}));

      SubmitterActor.Command told = submitter.receiveMessage(PATIENCE);
      while (!(told instanceof SubmitterActor.ChannelUp)) {
        told = submitter.receiveMessage(PATIENCE);
      }
    }
  }
}
