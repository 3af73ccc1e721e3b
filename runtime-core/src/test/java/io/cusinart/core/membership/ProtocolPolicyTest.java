package io.cusinart.core.membership;

import static io.cusinart.core.membership.ProtocolPolicy.findObjection;
import static io.cusinart.core.membership.ProtocolPolicy.findReasonToRemove;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.TestSeed;
import io.cusinart.core.membership.ProtocolPolicy.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ProtocolPolicyTest {

  private static Peer node(String name, int protocol, boolean worker) {
    var info = new NodeInfo(new NodeId(name), 1, name + ":1", Set.of(), worker, NodeState.UP);
    return new Peer(info, protocol);
  }

  private static Peer worker(int protocol) {
    return node("w" + protocol, protocol, true);
  }

  private static Peer client(int protocol) {
    return node("c" + protocol, protocol, false);
  }

  private static Peer in(NodeState state, Peer peer) {
    return new Peer(peer.node().withState(state), peer.protocol());
  }

  private static Optional<Integer> numberOf(String... roles) {
    return Peer.of(worker(15).node(), Set.of(roles)).map(Peer::protocol);
  }

  @Test
  void nodeThatAnnouncesNoNumberCountsAsRelease14() {
    String name = "cusinart-name-a";
    assertThat(numberOf(name, "cusinart-protocol-16")).contains(16);
    assertThat(numberOf(name)).contains(14);
    assertThat(numberOf(name, "cusinart-protocol-x")).contains(14);
    assertThat(numberOf("cusinart-protocol-17")).as("a thin client").contains(17);
    assertThat(Peer.ofThinClient(client(16).node(), Set.of()).protocol()).isEqualTo(14);
    assertThat(numberOf("dc-default", "cusinart-worker")).as("a foreign member").isEmpty();
  }

  @Test
  void neighborsShareAClusterInEitherOrder() {
    for (int other = 14; other <= 16; other++) {
      assertThat(findObjection(worker(15), List.of(worker(other), client(other)))).isEmpty();
      assertThat(findReasonToRemove(worker(15), worker(other))).isEmpty();
    }
  }

  @Test
  void startingNodeNamesTheMemberAndTheStep() {
    assertThat(findObjection(worker(16), List.of(worker(15), worker(14))))
        .contains(
            "node w16 runs release 16, and cannot join node w14 at w14:1, which runs release 14 or earlier; upgrade the cluster to release 15 first, or stop all its nodes and start them with release 16");
    assertThat(findObjection(client(16), List.of(worker(17), worker(18))))
        .contains(
            "node c16 runs release 16, and cannot join node w18 at w18:1, which runs release 18; start c16 with release 18");
  }

  @Test
  void clientThatIsAMemberAlsoHoldsAnUpgradeBack() {
    assertThat(findObjection(worker(16), List.of(worker(15), client(14)))).isPresent();
  }

  @Test
  void joiningNodeObjectsOnlyToNewerMembers() {
    Peer joining = in(NodeState.JOINING, worker(15));
    assertThat(findObjection(joining, List.of(worker(13)))).isEmpty();
    assertThat(findObjection(joining, List.of(worker(17)))).isPresent();
    assertThat(findObjection(in(NodeState.DOWN, worker(15)), List.of(worker(17)))).isPresent();
  }

  @Test
  void membersThatAreNotUpKeepNobodyOut() {
    for (NodeState state : List.of(NodeState.JOINING, NodeState.DRAINING, NodeState.DOWN)) {
      assertThat(findObjection(worker(15), List.of(worker(14), in(state, worker(13))))).isEmpty();
    }
  }

  @Test
  void memberThatMustGiveWayToAWorkerKeepsNobodyOut() {
    assertThat(findObjection(worker(15), List.of(worker(15), worker(13)))).isEmpty();
    assertThat(findObjection(worker(15), List.of(worker(15), worker(17)))).isEmpty();
    assertThat(findObjection(worker(15), List.of(worker(14), client(15), worker(13))))
        .as("a client removes nobody")
        .isPresent();
  }

  @Test
  void onlyWorkersRemoveAndOnlyOlderMembersThatWouldStay() {
    assertThat(findReasonToRemove(worker(16), in(NodeState.JOINING, client(14))))
        .contains(
            "node c14 runs release 14 or earlier, and cannot join node w16 at w16:1, which runs release 16; start c14 with release 16");
    assertThat(findReasonToRemove(client(16), worker(14))).isEmpty();
    assertThat(findReasonToRemove(worker(16), worker(18))).isEmpty();
    assertThat(findReasonToRemove(worker(16), in(NodeState.DRAINING, worker(14)))).isEmpty();
  }

  /** All workers are up before any has decided, so each also sees those that will not stay. */
  @Test
  void ofWorkersThatArriveAtOnceExactlyThoseStayThatFitTheEarlierOnes() {
    var random = new Random(TestSeed.get());
    for (int run = 0; run < 2_000; run++) {
      List<Peer> arrivals =
          random.ints(1 + random.nextInt(7), 14, 19).mapToObj(ProtocolPolicyTest::worker).toList();
      var staying = new ArrayList<Peer>();
      for (int i = 0; i < arrivals.size(); i++) {
        Peer next = arrivals.get(i);
        boolean fits =
            staying.stream().allMatch(each -> Math.abs(each.protocol() - next.protocol()) <= 1);
        assertThat(findObjection(next, arrivals.subList(0, i)).isEmpty())
            .as("number %s of %s", i, arrivals)
            .isEqualTo(fits);
        if (fits) {
          staying.add(next);
        }
      }
      for (Peer judge : staying) {
        assertThat(staying).allMatch(each -> findReasonToRemove(judge, each).isEmpty());
      }
    }
  }
}
