package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.replication.GroupPlan.ChangeMembers;
import io.cusinart.sharding.replication.GroupPlan.TransferLeadership;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the steps by which member 1 brings its group of three to new owners. */
final class GroupPlanTest {

  private static GroupPlan plan(
      GroupConfiguration now, List<Long> owners, Set<Long> reachable, long... lagging) {
    var lags = new HashMap<Long, Long>();
    now.members().forEach(each -> lags.put(each, 0L));
    for (long each : lagging) {
      lags.put(each, 5_000L);
    }
    return new GroupPlan(1, now, lags, owners, reachable, 3);
  }

  private static GroupConfiguration voters(Long... members) {
    return GroupConfiguration.ofVoters(List.of(members));
  }

  @Test
  void groupOnItsOwnersStaysAsItIs() {
    assertThat(plan(voters(1L, 2L, 3L), List.of(1L, 2L, 3L), Set.of(1L, 2L, 3L)).next()).isEmpty();
  }

  @Test
  void newOwnerLearnsFirstAndGetsItsVoteWhenItHasTheLog() {
    Set<Long> all = Set.of(1L, 2L, 3L, 4L);
    List<Long> owners = List.of(1L, 2L, 4L);
    GroupConfiguration learning = voters(1L, 2L, 3L).withLearner(4);

    assertThat(plan(voters(1L, 2L, 3L), owners, all).next()).contains(new ChangeMembers(learning));
    assertThat(plan(learning, owners, all, 4).next()).isEmpty();
    assertThat(plan(learning, owners, all).next())
        .contains(new ChangeMembers(voters(1L, 2L, 3L, 4L)));
    assertThat(plan(voters(1L, 2L, 3L, 4L), owners, all).next())
        .contains(new ChangeMembers(voters(1L, 2L, 4L)));
  }

  @Test
  void deadMemberStaysWhileNobodyCanReplaceIt() {
    assertThat(plan(voters(1L, 2L, 3L), List.of(1L, 2L), Set.of(1L, 2L), 3).next()).isEmpty();
  }

  @Test
  void leadershipMovesToThePreferredOwnerOnceItHasTheLog() {
    Set<Long> all = Set.of(1L, 2L, 3L);
    List<Long> owners = List.of(2L, 1L, 3L);

    assertThat(plan(voters(1L, 2L, 3L), owners, all, 2).next()).isEmpty();
    assertThat(plan(voters(1L, 2L, 3L), owners, all).next()).contains(new TransferLeadership(2));
  }

  @Test
  void leavingLeaderHandsOverToAnyOwner() {
    assertThat(plan(voters(1L, 2L, 3L), List.of(2L, 3L), Set.of(2L, 3L), 2).next())
        .contains(new TransferLeadership(3));
  }

  @Test
  void unsteadyOwnerGetsNoVoteWhileTheGroupIsComplete() {
    GroupConfiguration learning = voters(1L, 2L, 3L).withLearner(4);
    List<Long> owners = List.of(1L, 2L, 4L);

    assertThat(plan(learning, owners, Set.of(1L, 2L, 3L, 4L)).awaiting(each -> each == 4).next())
        .isEmpty();
    assertThat(plan(learning, owners, Set.of(1L, 2L, 4L)).awaiting(each -> each == 4).next())
        .contains(new ChangeMembers(voters(1L, 2L, 3L, 4L)));
  }
}
