package io.cusinart.core.membership.heartbeats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.PartitionResolver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterHeartbeatSender.HeartbeatRsp;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Fails if the internals of Pekko change on which the failure detector and the resolver rely. The
 * three members run neither, so that only the test sends heartbeats and reports.
 */
@Tag("cluster")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PekkoMembersTest {

  private static final Duration SOON = Duration.ofSeconds(60);

  private final List<ActorTestKit> kits = new ArrayList<>();

  /** Returns a worker's configuration, in which Pekko never looks at its detectors by itself. */
  private static Config config() {
    Config worker =
        ConfigFactory.parseMap(
                Map.of(
                    "pekko.remote.artery.canonical.hostname", "127.0.0.1",
                    "pekko.remote.artery.canonical.port", 0,
                    "pekko.coordinated-shutdown.run-by-actor-system-terminate", "off",
                    "pekko.cluster.roles", List.of(MemberRoles.WORKER),
                    "pekko.cluster.gossip-interval", "100ms",
                    "pekko.cluster.leader-actions-interval", "100ms"))
            .withFallback(ConfigFactory.parseResources("cusinart-node.conf"))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    return ConfigFactory.parseString("pekko.cluster.unreachable-nodes-reaper-interval = 1h")
        .withFallback(HeartbeatConfig.configure(PartitionResolver.configure(worker)));
  }

  @BeforeAll
  void start() {
    for (int i = 0; i < 3; i++) {
      kits.add(ActorTestKit.create("members", config()));
      cluster(i).join(cluster(0).selfAddress());
    }
    for (int i = 0; i < 3; i++) {
      Cluster each = cluster(i);
      await()
          .atMost(SOON)
          .until(() ->
              each.state().members().count(member -> member.status().equals(MemberStatus.up()))
                  == 3);
    }
  }

  @AfterAll
  void stop() {
    kits.forEach(each -> ActorTestKit.shutdown(each.system(), SOON));
  }

  private Cluster cluster(int index) {
    return Cluster.get(kits.get(index).system());
  }

  private long incarnation(int index) {
    return cluster(index).selfUniqueAddress().longUid();
  }

  private PekkoMembers membersOf(int index) {
    var members = new PekkoMembers(cluster(index));
    var _ = members.view(Set.of());
    return members;
  }

  @Test
  void heartbeatIsAnsweredWithTheIncarnationOfItsReceiver() {
    TestProbe<HeartbeatRsp> answers = kits.getFirst().createTestProbe();

    membersOf(0).ping(incarnation(1), Adapter.toClassic(answers.ref()));

    assertThat(answers.receiveMessage(SOON).from().longUid()).isEqualTo(incarnation(1));
  }

  @Test
  void reportReachesTheOtherWorkersWithItsObserverUntilItIsWithdrawn() {
    PekkoMembers observer = membersOf(0);
    PekkoMembers other = membersOf(1);
    TestProbe<ClusterDomainEvent> events = kits.get(1).createTestProbe();
    cluster(1)
        .subscribe(
            Adapter.toClassic(events.ref()),
            ClusterEvent.initialStateAsEvents(),
            ClusterDomainEvent.class);

    // The second round shows that a detector can be registered again after its removal.
    for (int round = 0; round < 2; round++) {
      observer.publish(Set.of(incarnation(2)));
      awaitReports(other, Map.of(incarnation(2), 1));
      // MemberObserver learns of reports from this event.
      var _ =
          events.fishForMessage(
              SOON,
              event ->
                  event instanceof ClusterEvent.ReachabilityChanged changed
                          && !changed.reachability().isAllReachable()
                      ? FishingOutcomes.complete()
                      : FishingOutcomes.continueAndIgnore());
      await().atMost(SOON).until(() -> cluster(0).state().getUnreachable().size() == 1);
      assertThat(observer.view(Set.of()).reports()).as("reports of others").isEmpty();

      observer.publish(Set.of());
      awaitReports(other, Map.of());
    }
  }

  private static void awaitReports(PekkoMembers members, Map<Long, Integer> expected) {
    await()
        .atMost(SOON)
        .untilAsserted(() -> assertThat(members.view(Set.of()).reports()).isEqualTo(expected));
  }

  /** A detector of Pekko's own making would report a healthy member. */
  @Test
  void pekkoRegistersNoDetectorItself() {
    assertThat(List.of(0, 2))
        .noneMatch(each -> cluster(1).failureDetector().isMonitoring(cluster(each).selfAddress()));
  }
}
