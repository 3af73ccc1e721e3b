package io.cusinart.core.node;

import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Turns red when a version of Pekko no longer reacts to the ticks of the pacer. */
@Timeout(120)
@Tag("slow")
final class GossipPacerTest {

  private static final Duration SOON = Duration.ofSeconds(30);
  private static final ServiceKey<String> KEY = ServiceKey.create(String.class, "service");
  private static final Config WITHOUT_TIMERS =
      ConfigFactory.parseString(
          """
          # Leaving the cluster would wait for the timers.
          pekko.coordinated-shutdown.run-by-actor-system-terminate = off
          pekko.cluster {
            # Pekko's resolver would remove a quarantined member.
            downing-provider-class = ""
            failure-detector.acceptable-heartbeat-pause = 1h
            gossip-interval = 1h
            leader-actions-interval = 1h
            typed.receptionist.distributed-data {
              gossip-interval = 1h
              notify-subscribers-interval = 1h
            }
          }
          """);

  private final List<ActorTestKit> kits = new ArrayList<>();

  @AfterEach
  void stop() {
    kits.forEach(each -> ActorTestKit.shutdown(each.system(), SOON));
  }

  private ActorTestKit startWithoutPacer(String name) {
    Config config = NodeConfig.of(NodeSettings.defaults().withName(name), Optional.empty(), 1);
    var kit = ActorTestKit.create("paced", WITHOUT_TIMERS.withFallback(config));
    kits.add(kit);
    return kit;
  }

  private ActorTestKit start(String name) {
    ActorTestKit kit = startWithoutPacer(name);
    var nodes = new NodeManager();
    // The receptionist's gossip is paced only for a member that has no profile.
    nodes.register(
        new NodeInfo(new NodeId("earlier"), 1, "h:1", Set.of(), false, NodeState.UP), "");
    kit.spawn(GossipPacer.create(nodes));
    return kit;
  }

  private static void join(ActorTestKit joining, ActorTestKit seed) {
    Cluster cluster = Cluster.get(joining.system());
    cluster.join(Cluster.get(seed.system()).selfAddress());
    await().atMost(SOON).until(() -> cluster.selfMember().status().equals(MemberStatus.up()));
  }

  @Test
  void nodeJoinsAndFindsExistingServicesWithoutPekkosOwnTimers() {
    ActorTestKit first = start("a");
    ActorTestKit second = start("b");
    join(first, first);
    TestProbe<Receptionist.Registered> registered = first.createTestProbe();
    first
        .system()
        .receptionist()
        .tell(Receptionist.register(KEY, first.<String>createTestProbe().ref(), registered.ref()));
    registered.receiveMessage(SOON);
    TestProbe<Receptionist.Listing> listings = second.createTestProbe();
    second.system().receptionist().tell(Receptionist.subscribe(KEY, listings.ref()));

    join(second, first);

    await()
        .atMost(SOON)
        .until(() -> !listings.receiveMessage(SOON).getServiceInstances(KEY).isEmpty());
  }

  /**
   * A cluster of this size spreads changes through its leader, which informs only reachable
   * members. Pekko never withdraws a member from {@code state().unreachable()} after a quarantine.
   */
  @Test
  void memberIsInformedAgainAfterTheRemovalOfTheMemberThatQuarantinedIt() {
    var members = new ArrayList<Cluster>();
    for (int i = 0; i < 6; i++) {
      ActorTestKit kit = start("n" + i);
      join(kit, kits.getFirst());
      members.add(Cluster.get(kit.system()));
    }
    members.sort(Comparator.comparing(Cluster::selfMember, Member.ordering()));
    Cluster leader = members.getFirst();
    Cluster observer = members.get(4);
    Cluster subject = members.get(5);
    await().atMost(SOON).until(() -> isUpFor(observer, subject));
    LargerClusterTest.quarantine(observer, subject);
    await().atMost(SOON).until(() -> !leader.state().getUnreachable().isEmpty());

    // Pekko removes a member only if it is both unreachable and down.
    LargerClusterTest.quarantine(leader, observer);
    leader.down(observer.selfAddress());
    await().atMost(SOON).until(() -> leader.state().members().size() == 5);
    Cluster joining = Cluster.get(start("joining").system());
    joining.join(leader.selfAddress());

    await().atMost(SOON).until(() -> isUpFor(subject, joining));
  }

  /** Sends messages to a member until the condition holds. */
  private static void tickUntil(Cluster member, List<?> messages, BooleanSupplier condition) {
    await("the effect of " + messages)
        .atMost(SOON)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          messages.forEach(each -> member.clusterCore().tell(each, ActorRef.noSender()));
          return condition.getAsBoolean();
        });
  }

  private static boolean isUpFor(Cluster observer, Cluster subject) {
    return observer
        .state()
        .members()
        .exists(each ->
            each.address().equals(subject.selfAddress())
                && each.status().equals(MemberStatus.up()));
  }

  /** Waits for gossip and the replies to it, which would otherwise spread the next change. */
  private static void awaitGossipInFlight(List<Cluster> members) {
    for (int round = 0; round < 3; round++) {
      for (Cluster from : members) {
        for (Cluster to : members) {
          String core = from.clusterCore().path().toStringWithAddress(to.selfAddress());
          var _ = from.system().actorSelection(core).resolveOne(SOON).toCompletableFuture().join();
        }
      }
    }
  }

  /** Adds a member, which only the leader knows to be up. Returns the leader. */
  private Cluster addMember(List<Cluster> members) {
    Cluster joining = Cluster.get(startWithoutPacer("n" + members.size()).system());
    members.add(joining);
    joining.join(members.getFirst().selfAddress());
    await().atMost(SOON).until(() -> joining.state().members().size() == members.size());
    for (Cluster each : members) {
      tickUntil(
          each,
          members.stream()
              .map(to -> new InternalClusterAction.SendGossipTo(to.selfAddress()))
              .toList(),
          () ->
              each.state().members().size() == members.size()
                  && each.state().seenBy().size() == members.size());
    }
    awaitGossipInFlight(members);
    Cluster leader =
        members.stream()
            .filter(each -> each.selfAddress().equals(joining.state().getLeader()))
            .findFirst()
            .orElseThrow();
    tickUntil(
        leader,
        List.of(InternalClusterAction.LeaderActionsTick$.MODULE$),
        () -> isUpFor(leader, joining));
    return leader;
  }

  /**
   * The pacer's messages can stand in for each other, so the other test would not notice the loss
   * of one. Adding a member takes {@code SendGossipTo} and the leader's tick. Pekko speeds gossip
   * up only while fewer than half of the members know a change.
   */
  @Test
  void eachGossipMessageSpreadsAChangeByItself() {
    var members = new ArrayList<Cluster>();
    for (int i = 0; i < 3; i++) {
      var _ = addMember(members);
    }
    for (Object tick :
        List.of(
            InternalClusterAction.GossipSpeedupTick$.MODULE$,
            InternalClusterAction.GossipTick$.MODULE$)) {
      Cluster leader = addMember(members);

      tickUntil(
          leader,
          List.of(tick),
          () -> members.stream().filter(each -> isUpFor(each, members.getLast())).count() > 1);
    }
  }
}
