package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.sharding.HashSpace;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a shard that depends on a slow member, as while its third one restarts. */
@Tag("pure")
final class SlowMajorityTest {

  /** A round trip is longer than the longest normal wait for votes. */
  private static final Duration SLOW = Duration.ofMillis(1_200);

  private final SimulatedShards shards =
      new SimulatedShards(
          3,
          1,
          SimulatedShards.SETTINGS
              .withSpace(new HashSpace(1, 3))
              .withTimeout(Duration.ofSeconds(5)));

  private int leader;
  private int second;
  private int third;

  @BeforeEach
  void openSessions() {
    shards.advanceSeconds(10);
    for (int node = 1; node <= 3; node++) {
      assertThat(shards.execute(node, "write a x")).isEqualTo("done");
    }
    leader = shards.leaderSeenBy(1);
    second = leader % 3 + 1;
    third = second % 3 + 1;
  }

  private SimulatedNode node(int number) {
    return shards.cluster.node(number);
  }

  private void slowDown(int one, int other) {
    shards.cluster.setLatency(node(one), node(other), SLOW, SLOW);
    shards.cluster.setLatency(node(other), node(one), SLOW, SLOW);
  }

  private Optional<NodeId> leaderKnownTo(int node) {
    return shards.on(node).leaderOf(0);
  }

  /** Ends one follower and pauses the other until the leader has stepped down. */
  private void loseTheMajorityOnce() {
    if (node(third).isRunning()) {
      node(third).kill();
    }
    node(second).pause();
    shards.advanceSeconds(3);
    node(second).resume();
    shards.advanceSeconds(20);
    leader = shards.leaderSeenBy(leader);
    second = 6 - leader - third;
  }

  @Test
  void slowMembersElectALeaderThatCommits() {
    slowDown(second, third);
    node(leader).kill();
    shards.advanceSeconds(120);

    assertThat(leaderKnownTo(second)).isPresent();
    assertThat(shards.execute(shards.leaderSeenBy(second), "write a y")).isEqualTo("done");
  }

  @Test
  void leaderOutlastsFurtherStallsOfItsOnlyFollower() {
    loseTheMajorityOnce();
    loseTheMajorityOnce(); // Either member may have won the election.

    for (int i = 0; i < 30; i++) {
      node(second).pause();
      var write = shards.on(leader).execute(0, Registers.bytes("write a " + i));
      shards.advanceSeconds(4);
      node(second).resume();
      shards.advanceSeconds(1);

      assertThat(write).as("write %d", i).isCompleted();
    }
  }

  @Test
  void followerWaitsForTheReplyOfASlowLeader() {
    slowDown(leader, second);
    shards.advanceSeconds(5);

    assertThat(shards.execute(second, "write a y")).isEqualTo("done");
  }

  @Test
  void leaderThatHangsIsReplacedAsQuicklyAfterASlowPeriod() {
    loseTheMajorityOnce();
    shards.restart(node(third));
    shards.advanceSeconds(3);
    int hanging = shards.leaderSeenBy(third);
    int other = hanging % 3 + 1;

    node(hanging).pause();
    var write = shards.on(other).execute(0, Registers.bytes("write a y"));
    shards.advanceSeconds(3);

    assertThat(write).isCompleted();
    assertThat(leaderKnownTo(other)).isPresent().get().isNotEqualTo(node(hanging).id());
  }
}
