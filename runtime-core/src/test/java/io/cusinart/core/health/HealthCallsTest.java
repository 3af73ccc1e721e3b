package io.cusinart.core.health;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.settings.HealthSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.mailbox.Mailbox;
import io.cusinart.core.support.mailbox.PekkoDispatcher;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a {@link HealthMonitor} that checks workers by calls. */
final class HealthCallsTest {

  private static final HealthSettings SETTINGS =
      NodeSettings.defaults().kernel().health().withFailures(2).withSuccesses(1);
  private static final NodeId WORKER = new NodeId("a");
  private static final long OWN_INCARNATION = 1;
  private static final LoadReport REPORT =
      new LoadReport(7, 2, 0.5, 10, 100, 0, 1, 5, 3, 9, 0, null);

  private record Call(Duration timeout, CompletableFuture<LoadReport> reply) {}

  private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
  private final ManualTime clock = ManualTime.get(kit.system());
  private final NodeManager nodes = new NodeManager();
  private final TestProbe<NodeInfo> peer = kit.createTestProbe();
  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private final List<LoadReport> reports = new CopyOnWriteArrayList<>();
  private final Mailbox<HealthMonitor.Command> monitor =
      HealthMonitor.start(
          new PekkoDispatcher(kit.system()),
          () -> SETTINGS,
          new HealthMonitor.Collaborators(
              nodes,
              new MetricsCollector(OWN_INCARNATION, () -> 2, () -> WorkerPoolLoad.IDLE),
              Optional.of(peer.ref()::tell),
              reports::add,
              new HealthReports(List::of, new PeerHealthReports(), () -> Instant.EPOCH)),
          (_, timeout) -> call(timeout));

  private CompletionStage<LoadReport> call(Duration timeout) {
    var call = new Call(timeout, new CompletableFuture<>());
    calls.add(call);
    return call.reply();
  }

  @BeforeEach
  void answerTheFirstCheck() {
    nodes.enrol(REPORT.incarnation());
    nodes.register(
        new NodeInfo(WORKER, REPORT.incarnation(), "h:1", Set.of(), true, NodeState.UP), "");
    answerActorMessage();
  }

  @AfterEach
  void stopKit() {
    monitor.stop();
    kit.shutdownTestKit();
  }

  private void answerActorMessage() {
    peer.receiveMessage();
    HealthMonitor.receiveAnswer(monitor, REPORT);
  }

  /** Returns the monitor's own report, once it has processed all earlier messages. */
  private LoadReport awaitMonitor() throws Exception {
    return HealthMonitor.answerCall(monitor).toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private Call nextRound() throws Exception {
    clock.timePasses(SETTINGS.checkInterval());
    Call call = requireNonNull(calls.poll(30, TimeUnit.SECONDS), "a call");
    awaitMonitor();
    return call;
  }

  @Test
  void answeredCallsNeedNoActorMessages() throws Exception {
    for (int i = 0; i < 3; i++) {
      nextRound().reply().complete(REPORT);
    }
    awaitMonitor();

    assertThat(reports).containsExactly(REPORT, REPORT, REPORT, REPORT);
    assertThat(nodes.get(WORKER).state()).isEqualTo(NodeState.UP);
    peer.expectNoMessage(Duration.ZERO);
  }

  @Test
  void failedCallIsRepeatedAsAnActorMessageInTheSameRound() throws Exception {
    for (int i = 0; i < 3; i++) {
      Call call = nextRound();
      assertThat(call.timeout()).isEqualTo(SETTINGS.checkInterval().dividedBy(2));
      call.reply().completeExceptionally(new TimeoutException());
      answerActorMessage();
    }
    awaitMonitor();

    assertThat(reports).hasSize(4);
    assertThat(nodes.get(WORKER).state()).isEqualTo(NodeState.UP);
  }

  @Test
  void silentWorkerIsSuspectedAfterTheConfiguredFailuresAndTrustedAfterAReply() throws Exception {
    nextRound().reply().completeExceptionally(new TimeoutException());
    nextRound().reply().completeExceptionally(new TimeoutException());
    assertThat(nodes.get(WORKER).state()).isEqualTo(NodeState.UP);

    Call third = nextRound();
    assertThat(nodes.get(WORKER).state()).isEqualTo(NodeState.SUSPECTED);

    third.reply().complete(REPORT);
    awaitMonitor();
    assertThat(nodes.get(WORKER).state()).isEqualTo(NodeState.UP);
  }

  @Test
  void failedCallsToManyWorkersOpenFewAssociationsAtATime() throws Exception {
    for (long id = 10; id < 20; id++) {
      nodes.enrol(id);
      nodes.register(
          new NodeInfo(new NodeId("w" + id), id, "h:" + id, Set.of(), true, NodeState.UP), "");
      peer.receiveMessage();
    }
    Call first = nextRound();

    first.reply().completeExceptionally(new TimeoutException());
    calls.forEach(each -> each.reply().completeExceptionally(new TimeoutException()));
    awaitMonitor();

    assertThat(calls).hasSize(10);
    assertThat(first.timeout()).isEqualTo(SETTINGS.checkInterval().multipliedBy(3).dividedBy(2));
    // One more message goes to the worker that has answered one before.
    peer.receiveSeveralMessages(FirstContacts.MAX_PENDING + 1);
    peer.expectNoMessage(Duration.ZERO);
  }

  @Test
  void callIsAnsweredWithTheOwnLoadAndHealth() throws Exception {
    LoadReport own = awaitMonitor();

    assertThat(own.incarnation()).isEqualTo(OWN_INCARNATION);
    assertThat(own.self()).isEqualTo(new HealthReport(0, List.of()));
  }
}
