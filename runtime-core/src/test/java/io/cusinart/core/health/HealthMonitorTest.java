package io.cusinart.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.HealthSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.mailbox.Mailbox;
import io.cusinart.core.support.mailbox.PekkoDispatcher;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HealthMonitorTest {

  private static final HealthSettings SETTINGS =
      NodeSettings.defaults()
          .kernel()
          .health()
          .withCheckInterval(Duration.ofSeconds(1))
          .withFailures(2)
          .withSuccesses(1);
  private static final NodeId NODE = new NodeId("a");
  private static final long INCARNATION = 7;

  private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
  private final ManualTime clock = ManualTime.get(kit.system());
  private final NodeManager nodes = new NodeManager();
  private final TestProbe<NodeInfo> peer = kit.createTestProbe();
  private final List<LoadReport> reports = new CopyOnWriteArrayList<>();
  private final AtomicBoolean breaks = new AtomicBoolean();
  private final AtomicReference<HealthSettings> live = new AtomicReference<>(SETTINGS);
  private final PeerHealthReports heard = new PeerHealthReports();
  private final AtomicLong wallMillis = new AtomicLong(1_000_000);
  private final HealthReports healthReports =
      new HealthReports(
          () -> List.of(HealthIssue.warns("x", "y")),
          heard,
          () -> Instant.ofEpochMilli(wallMillis.get()));
  private Mailbox<HealthMonitor.Command> monitor;

  @BeforeEach
  void startMonitor() {
    var metrics = new MetricsCollector(1, () -> 2, () -> WorkerPoolLoad.IDLE);
    monitor =
        HealthMonitor.start(
            new PekkoDispatcher(kit.system()),
            live::get,
            new HealthMonitor.Collaborators(
                nodes, metrics, Optional.of(this::askOrBreak), reports::add, healthReports),
            (_, _) ->
                CompletableFuture.failedStage(new UnsupportedOperationException("no channels")));
    nodes.enrol(INCARNATION);
    nodes.register(new NodeInfo(NODE, INCARNATION, "h:1", Set.of(), true, NodeState.UP), "");
  }

  @AfterEach
  void stopKit() {
    monitor.stop();
    kit.shutdownTestKit();
  }

  private void askOrBreak(NodeInfo worker) {
    if (breaks.getAndSet(false)) {
      throw new IllegalStateException("thrown by the test");
    }
    peer.ref().tell(worker);
  }

  private void receiveRequest() {
    assertThat(peer.receiveMessage().id()).isEqualTo(NODE);
  }

  private void answer(LoadReport report) {
    HealthMonitor.receiveAnswer(monitor, report);
  }

  private static LoadReport report() {
    return new LoadReport(INCARNATION, 2, 0.5, 10, 100, 0, 1, 5, 3, 9, 0, null);
  }

  @Test
  void loadReportsArePassedToPlacement() {
    receiveRequest();
    answer(report());
    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();

    assertThat(reports).containsExactly(report());
  }

  @Test
  void nodeIsSuspectedWhileItDoesNotAnswerHealthChecks() {
    receiveRequest();
    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();
    assertThat(nodes.get(NODE).state()).isEqualTo(NodeState.UP);

    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();
    assertThat(nodes.get(NODE).state()).isEqualTo(NodeState.SUSPECTED);

    answer(report());
    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();
    assertThat(nodes.get(NODE).state()).isEqualTo(NodeState.UP);
  }

  /** Turns red when the initial interval or threshold stays in use. */
  @Test
  void changedHealthSettingsApplyFromTheNextRound() {
    Duration shorter = SETTINGS.checkInterval().dividedBy(4);
    receiveRequest();
    live.set(SETTINGS.withCheckInterval(shorter).withFailures(1));
    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();
    assertThat(nodes.get(NODE).state()).isEqualTo(NodeState.SUSPECTED);

    clock.timePasses(shorter);
    receiveRequest();
    clock.timePasses(shorter);
    receiveRequest();
  }

  /** Turns red (suspected forever) when a new monitor does not clear old suspicions. */
  @Test
  void restartedHealthMonitorClearsItsSuspicions() {
    receiveRequest();
    for (int i = 0; i < SETTINGS.failures(); i++) {
      clock.timePasses(SETTINGS.checkInterval());
      receiveRequest();
    }
    assertThat(nodes.get(NODE).state()).isEqualTo(NodeState.SUSPECTED);

    breaks.set(true);
    clock.timePasses(SETTINGS.checkInterval());

    receiveRequest();
    assertThat(nodes.get(NODE).state()).isEqualTo(NodeState.UP);
  }

  @Test
  void removedNodeIsNoLongerAskedForItsLoad() {
    receiveRequest();
    nodes.forget(INCARNATION);
    clock.timePasses(SETTINGS.checkInterval());

    peer.expectNoMessage(Duration.ofMillis(100));
  }

  /** Turns red when reports of nodes are not kept, or are kept after the nodes have left. */
  @Test
  void healthReportOfANodeIsKeptWhileItIsAMember() {
    HealthIssue reason = HealthIssue.blocks("disk", "full");
    receiveRequest();
    long askedMillis = wallMillis.getAndAdd(100);
    answer(report().with(new HealthReport(askedMillis + 7_000, List.of(reason))));
    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();

    assertThat(heard.reasonsOf(INCARNATION)).containsExactly(reason);
    assertThat(heard.skewsMillis()).containsExactly(6_900L);
    assertThat(reports).containsExactly(report());

    nodes.forget(INCARNATION);
    HealthMonitor.answerCall(monitor).toCompletableFuture().join();
    assertThat(heard.reasonsOf(INCARNATION)).isEmpty();
    assertThat(heard.skewsMillis()).isEmpty();
  }

  /** Turns red (-800 ms) when a late answer is assumed to belong to the last request. */
  @Test
  void clockSkewAllowsForAnswersToEarlierRequests() {
    long firstMillis = wallMillis.get();
    receiveRequest();
    wallMillis.addAndGet(1_000);
    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();
    answer(report().with(new HealthReport(firstMillis + 200, List.of())));
    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();

    assertThat(heard.skewsMillis()).containsExactly(0L);
  }

  @Test
  void loadReportWithoutHealthReportIsAccepted() {
    receiveRequest();
    answer(report());
    clock.timePasses(SETTINGS.checkInterval());
    receiveRequest();

    assertThat(heard.reasonsOf(INCARNATION)).isEmpty();
    assertThat(heard.skewsMillis()).isEmpty();
  }

  @Test
  void healthMonitorAnswersWithItsOwnLoad() {
    LoadReport own = HealthMonitor.answerCall(monitor).toCompletableFuture().join();

    assertThat(own.incarnation()).isEqualTo(1);
    assertThat(own.processors()).isEqualTo(2);
    assertThat(own.heapMaxBytes()).isPositive();
    assertThat(own.self())
        .isEqualTo(new HealthReport(wallMillis.get(), List.of(HealthIssue.warns("x", "y"))));
  }
}
