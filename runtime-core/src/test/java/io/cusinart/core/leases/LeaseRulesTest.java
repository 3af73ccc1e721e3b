package io.cusinart.core.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import io.cusinart.core.events.MembershipDiff;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.Refused;
import io.cusinart.core.leases.LeaseMessage.View;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.membership.monitoring.MemberProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule of the leases in a simulated cluster of three workers, with one fault at a time. */
class LeaseRulesTest {
  private final LeaseSimulation cluster = new LeaseSimulation(new Random(TestSeed.get()), 3);
  private final SimulatedHosts hosts = cluster.hosts;
  private final LeaseSimulation.Worker first = cluster.worker(0);
  private final LeaseSimulation.Worker second = cluster.worker(1);
  private final LeaseSimulation.Worker third = cluster.worker(2);

  private LeaseSimulation.Client connect(boolean debugged) {
    LeaseSimulation.Client client = cluster.startClient("c", debugged, "w0:1");
    cluster.runFor(3);
    assertThat(client.listed).isTrue();
    assertHolds(client);
    return client;
  }

  private void assertHolds(LeaseSimulation.Client client) {
    assertThat(client.loss).isEmpty();
    assertThat(cluster.listing(client)).isEqualTo(cluster.members);
  }

  private static Set<Suspicion> suspicions(
      LeaseSimulation.Worker worker, LeaseSimulation.Client client) {
    return worker.nodes.suspicionsOf(client.info.incarnation());
  }

  private Optional<Refused> checkRequestWith(String... furtherRoles) {
    var roles = new HashSet<>(List.of(furtherRoles));
    roles.add(new MemberProfile(1_000, 0, 1_000).toRole());
    var client = new NodeInfo(new NodeId("c"), 99, "c:1", Set.of(), false, NodeState.UP);
    var request = new LeaseMessage.Request("", 0, 1, client, roles, false, false);
    return first.grantor.table().check(request, Optional.empty());
  }

  @Test
  void leaseIsRefusedOnlyForAProtocolNumberThatDiffersByMoreThanOne() {
    assertThat(checkRequestWith().map(Refused::toString).orElseThrow())
        .contains("node c runs release 14 or earlier", "start c with release 16");
    assertThat(checkRequestWith("cusinart-protocol-15")).isEmpty();
    assertThat(checkRequestWith("cusinart-protocol-16")).isEmpty();
    assertThat(checkRequestWith("cusinart-protocol-17")).isEmpty();
    assertThat(checkRequestWith("cusinart-protocol-18"))
        .contains(
            new Refused(
                Refused.Cause.INVALID,
                "node c runs release 18, and cannot join node w0 at w0:1, which runs release 16; upgrade the cluster to release 17 first, or stop all its nodes and start them with release 18"));
  }

  @Test
  void killedClientIsDroppedSixSecondsAfterTheResetEvenWithADebugger() {
    LeaseSimulation.Client client = connect(true);

    client.host.kill();
    cluster.runFor(5.9);
    assertThat(cluster.listing(client)).hasSize(3);
    assertThat(suspicions(first, client)).containsExactly(Suspicion.LEASE);
    cluster.runFor(2.5);

    assertThat(cluster.listing(client)).isEmpty();
    assertThat(cluster.members).noneMatch(each -> each.grantor.tick());
  }

  @Test
  void pauseOfFifteenSecondsKeepsTheLeaseAndOneOfFortyEndsIt() {
    LeaseSimulation.Client client = connect(false);

    client.host.pause(Duration.ofSeconds(15));
    cluster.runFor(14);
    assertThat(suspicions(second, client)).containsExactly(Suspicion.LEASE);
    cluster.runFor(2);
    assertHolds(client);
    assertThat(suspicions(second, client)).isEmpty();
    assertThat(client.nodes.suspectedFor(Set.of(Suspicion.values()))).isEmpty();

    client.host.pause(Duration.ofSeconds(40));
    cluster.runFor(23);
    assertThat(cluster.listing(client)).isEmpty();
    cluster.runFor(18);
    assertThat(client.loss).isPresent();
  }

  @Test
  void debuggedClientKeepsItsLeaseForTenMinutesAndWhileItIsStepped() {
    LeaseSimulation.Client client = connect(true);

    for (int step = 0; step < 40; step++) {
      client.host.pause(Duration.ofSeconds(step == 0 ? 590 : 30));
      cluster.runFor(step == 0 ? 590.01 : 30.01);
    }
    cluster.runFor(1);
    assertHolds(client);

    client.host.pause(Duration.ofMinutes(11));
    cluster.runFor(605);
    assertThat(cluster.listing(client)).isEmpty();
  }

  @Test
  void suspendedClientKeepsItsLeaseWhenItsRelayIsKilled() {
    LeaseSimulation.Client client = connect(true);

    client.host.pause(Duration.ofSeconds(60));
    first.host.kill();
    List.of(second, third).forEach(each -> hosts.breakRelayed(client.host, each.host));
    cluster.runFor(10);
    cluster.remove(first);
    cluster.runFor(55);

    assertHolds(client);
    assertThat(client.stateOf(first)).isEmpty();
  }

  @Test
  void clientThatOneWorkerHearsIsOnlySuspectedByTheOthers() {
    LeaseSimulation.Client client = connect(false);

    hosts.cutOneWay(client.host, first.host);
    hosts.cutOneWay(second.host, client.host);
    cluster.runFor(120);

    assertHolds(client);
    assertThat(suspicions(first, client)).containsExactly(Suspicion.LEASE);
    assertThat(client.stateOf(first)).contains(NodeState.SUSPECTED);
    assertThat(client.stateOf(third)).contains(NodeState.UP);
  }

  @Test
  void ownPausesOfAllWorkersDoNotCountAgainstAClientOnTheSameMachine() {
    LeaseSimulation.Client client = connect(false);

    cluster.members.forEach(each -> each.host.pause(Duration.ofMinutes(5)));
    client.host.pause(Duration.ofSeconds(304));
    cluster.runFor(310);

    assertHolds(client);
  }

  @Test
  void clientThatSaysGoodbyeIsReportedAsHavingLeft() {
    LeaseSimulation.Client client = connect(false);
    var diff = new MembershipDiff();
    var kinds = new ArrayList<String>();
    var _ =
        second.nodes.onChange(
            nodes -> diff.update(nodes, _ -> "").forEach(each -> kinds.add(each.kind())));

    client.holder.leave();
    cluster.runFor(0.1);

    assertThat(kinds).endsWith("draining", "left");
    assertThat(client.holder.hasLeft()).isTrue();
    assertThat(cluster.listing(client)).isEmpty();
  }

  @Test
  void seedThatIsSlowIsAskedAgainButOneThatRefusesIsNot() {
    first.host.pause(Duration.ofSeconds(18));
    second.host.kill();
    LeaseSimulation.Client patient = cluster.startClient("c", false, "w0:1");
    LeaseSimulation.Client refused = cluster.startClient("d", false, "w1:1");

    cluster.runFor(0.1);
    assertThat(refused.startFailure).containsInstanceOf(RuntimeFailure.Unavailable.class);
    cluster.runFor(20);

    assertThat(patient.listed).isTrue();
  }

  @Test
  void seedThatClosesConnectionsIsAskedAFewMoreTimes() {
    first.closedConnections = 5;
    second.closedConnections = 100;
    LeaseSimulation.Client lucky = cluster.startClient("c", false, "w0:1");
    LeaseSimulation.Client refused = cluster.startClient("d", false, "w1:1");

    cluster.runFor(0.4);

    assertThat(lucky.listed).isTrue();
    assertThat(refused.startFailure).containsInstanceOf(RuntimeFailure.Unavailable.class);
  }

  @Test
  void tasksLeaveASilentWorkerAsSoonAsTheClusterSuspectsIt() {
    LeaseSimulation.Client client = connect(false);
    hosts.cut(client.host, third.host);
    cluster.runFor(6);
    assertThat(client.stateOf(third)).contains(NodeState.SUSPECTED);
    assertThat(client.abandonedWorkers()).isEmpty();

    first.nodes.suspect(third.info.incarnation(), Suspicion.UNREACHABLE);
    cluster.runFor(0.1);

    assertThat(client.abandonedWorkers()).containsExactly(third.info.incarnation());
  }

  @Test
  void tasksLeaveAWorkerThatHangsOrStaysOutOfReach() {
    LeaseSimulation.Client client = connect(false);
    client.nodes.suspect(second.info.incarnation(), Suspicion.UNHEALTHY);
    assertThat(client.abandonedWorkers()).containsExactly(second.info.incarnation());

    hosts.cut(client.host, third.host);
    cluster.runFor(16);

    assertThat(client.abandonedWorkers()).contains(third.info.incarnation());
  }

  @Test
  void tasksStayOnASilentWorkerUntilTheOnlyOtherWorkerSuspectsIt() {
    LeaseSimulation.Client client = connect(false);
    cluster.remove(second);
    hosts.cut(client.host, third.host);
    cluster.runFor(6);
    assertThat(client.stateOf(third)).contains(NodeState.SUSPECTED);
    assertThat(client.abandonedWorkers()).isEmpty();

    first.nodes.suspect(third.info.incarnation(), Suspicion.UNREACHABLE);
    cluster.runFor(0.1);

    assertThat(client.abandonedWorkers()).containsExactly(third.info.incarnation());
  }

  @Test
  void overloadedWorkersWaitLonger() {
    LeaseSimulation.Client client = connect(false);

    cluster.members.forEach(each -> each.nodes.setSlowdown(3));
    client.host.pause(Duration.ofSeconds(40));
    cluster.runFor(45);

    assertHolds(client);
  }

  @Test
  void minorityEndsNoLease() {
    LeaseSimulation.Client client = connect(false);

    List.of(client.host, second.host, third.host).forEach(each -> hosts.cut(first.host, each));
    cluster.runFor(60);
    hosts.heal();
    cluster.runFor(10);

    assertHolds(client);
  }

  @Test
  void majorityEndsTheLeaseOfAClientThatIsLeftWithAMinority() {
    LeaseSimulation.Client client = connect(false);

    for (LeaseSimulation.Worker each : List.of(second, third)) {
      hosts.cut(each.host, first.host);
      hosts.cut(each.host, client.host);
    }
    cluster.runFor(17);
    assertHolds(client);
    cluster.runFor(12);
    assertThat(cluster.listing(client)).containsExactly(first);

    cluster.remove(first);
    cluster.runFor(21);
    assertThat(client.loss).contains("no worker has answered for 20 s");
    assertThat(client.forgottenMembers).isEmpty();
  }

  @Test
  void endReachesAWorkerThatWasCutOffAndStillHearsTheClient() {
    LeaseSimulation.Client client = connect(false);
    for (LeaseSimulation.Worker each : List.of(second, third)) {
      hosts.cut(each.host, first.host);
      hosts.cut(each.host, client.host);
    }
    cluster.runFor(30);

    hosts.heal();
    List.of(second, third).forEach(each -> hosts.cut(each.host, client.host));
    cluster.runFor(5);

    assertThat(cluster.listing(client)).isEmpty();
    assertThat(client.loss).isPresent();
  }

  @Test
  void staleViewNeitherRemovesANewWorkerNorBringsBackARemovedOne() {
    LeaseSimulation.Client client = connect(false);
    second.staleness = Duration.ofMinutes(5);
    LeaseSimulation.Worker added = cluster.startWorker("w3");
    third.host.kill();
    cluster.remove(third);
    cluster.runFor(3);

    hosts.cut(client.host, first.host);
    cluster.runFor(60);

    assertThat(client.stateOf(added)).contains(NodeState.UP);
    assertThat(client.stateOf(third)).isEmpty();
  }

  @Test
  void workerThatTheViewLacksIsForgottenOnceItHasBeenSilentForLong() {
    LeaseSimulation.Client client = connect(false);
    List.of(second, third).forEach(each -> each.staleness = Duration.ofMinutes(5));
    LeaseSimulation.Worker added = cluster.startWorker("w3");
    cluster.runFor(3);

    first.host.kill();
    added.host.kill();
    cluster.runFor(27);
    assertThat(client.stateOf(added)).contains(NodeState.SUSPECTED);
    cluster.runFor(4);

    assertThat(client.stateOf(added)).isEmpty();
    assertThat(client.stateOf(first)).contains(NodeState.SUSPECTED);
  }

  @Test
  void resetAtItsRelayIsEnoughToDropAKilledClient() {
    LeaseSimulation.Client client = connect(true);

    List.of(first, second).forEach(each -> hosts.breakRelayed(client.host, each.host));
    client.host.kill();
    cluster.runFor(10);

    assertThat(cluster.listing(client)).isEmpty();
  }

  @Test
  void oldResetDoesNotShortenALeaseWhoseOtherStreamsBreakLater() {
    LeaseSimulation.Client client = connect(false);
    hosts.reset(client.host, first.host);
    hosts.cut(client.host, first.host);
    cluster.runFor(60);

    client.host.pause(Duration.ofSeconds(15));
    List.of(second, third).forEach(each -> hosts.breakRelayed(client.host, each.host));
    cluster.runFor(20);

    assertHolds(client);
  }

  @Test
  void clientFollowsTheWorkerThatSuspectsTheFewest() {
    LeaseSimulation.Client client = connect(false);

    first.nodes.suspectOnly(
        Set.of(second.info.incarnation(), third.info.incarnation()), Suspicion.UNREACHABLE);
    second.nodes.suspect(first.info.incarnation(), Suspicion.UNREACHABLE);
    third.nodes.suspect(first.info.incarnation(), Suspicion.UNREACHABLE);
    cluster.runFor(3);

    assertThat(client.nodes.suspectedFor(Set.of(Suspicion.UNREACHABLE)))
        .containsExactly(first.info.incarnation());
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.5, 1, 1.5})
  void clientLearnsFromAnotherWorkerThatTheFollowedOneIsSilent(double secondsBefore) {
    LeaseSimulation.Client client = connect(false);
    cluster.runFor(secondsBefore);

    hosts.cut(client.host, first.host);
    cluster.runFor(2);
    second.nodes.suspect(first.info.incarnation(), Suspicion.UNREACHABLE);
    third.nodes.suspect(first.info.incarnation(), Suspicion.UNREACHABLE);
    cluster.runFor(1.2);

    assertThat(client.nodes.suspectedFor(Set.of(Suspicion.UNREACHABLE)))
        .containsExactly(first.info.incarnation());
  }

  @Test
  void factIsPublishedAgainAtTheNextWorkerUntilItIsConfirmed() {
    LeaseSimulation.Client client = connect(false);
    var setting = new Fact.SharedSetting("cusinart::x", "1", 5, "ada");

    hosts.cut(client.host, first.host);
    client.holder.publish(setting);
    cluster.runFor(7);
    assertThat(second.published).containsExactly(setting);
    second.grantor.views().setFacts(List.of(setting));
    cluster.runFor(1);
    hosts.cut(client.host, second.host);
    third.grantor.views().setFacts(List.of(setting));
    cluster.runFor(7);

    assertThat(third.published).isEmpty();
    assertThat(client.facts).containsExactly(setting);
  }

  @Test
  void restartOfTheWholeClusterEndsTheLeaseAtOnce() {
    LeaseSimulation.Client client = connect(false);

    List.copyOf(cluster.members).forEach(each -> each.host.kill());
    cluster.members.clear();
    cluster.startWorker("w0");
    cluster.runFor(2);

    assertThat(client.loss).contains("all workers have been replaced");
    assertThat(cluster.listing(client)).isEmpty();
  }

  @Test
  void clientWaitsWithoutWorkersIfAllHaveLeft() {
    LeaseSimulation.Client client = connect(false);

    List.copyOf(cluster.members).forEach(cluster::remove);
    cluster.runFor(120);
    assertThat(client.workers()).isEmpty();
    LeaseSimulation.Worker added = cluster.startWorker("w0");
    cluster.runFor(3);

    assertHolds(client);
    assertThat(client.stateOf(added)).contains(NodeState.UP);
  }

  @Test
  void ofClientsThatArriveAtOnceAtMostOneGetsAName() {
    List<LeaseSimulation.Client> clients =
        Stream.of("w0:1", "w1:1", "w2:1")
            .map(seed -> cluster.startClient("c", false, seed))
            .toList();
    cluster.runFor(5);

    assertThat(clients.stream().filter(each -> each.listed).count()).isLessThanOrEqualTo(1);
    assertThat(clients)
        .filteredOn(each -> !each.listed)
        .allSatisfy(each -> {
          assertThat(each.startFailure).containsInstanceOf(LeaseRefusedException.class);
          assertThat(cluster.listing(each)).isEmpty();
        });
  }

  @Test
  void twoHundredClientsCauseFewViews() {
    var clients = new ArrayList<LeaseSimulation.Client>();
    for (int i = 0; i < 200; i++) {
      clients.add(cluster.startClient("c" + i, false, "w0:1"));
      cluster.runFor(0.01);
    }
    cluster.runFor(3);
    assertThat(clients).allSatisfy(each -> assertThat(each.nodes.nodes()).hasSize(203));
    for (LeaseSimulation.Client each : clients) {
      each.holder.leave();
      cluster.runFor(0.01);
    }
    cluster.runFor(2);

    // One view for each client and each arrival or departure would be 40,000.
    assertThat(hosts.sent.stream().filter(View.class::isInstance).count()).isLessThan(2_000);
    assertThat(cluster.members).allSatisfy(each -> assertThat(each.nodes.nodes()).hasSize(3));
  }
}
