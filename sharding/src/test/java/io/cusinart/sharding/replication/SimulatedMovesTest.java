package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how shards follow the nodes of a simulated cluster. */
@Tag("slow")
@Tag("pure")
final class SimulatedMovesTest {

  private static final ShardSettings SETTINGS =
      SimulatedShards.SETTINGS.withSnapshotBytes(2_000).withReplaceAfter(Duration.ofSeconds(30));

  private final SimulatedShards shards = new SimulatedShards(3, 1, SETTINGS);

  private String list(SimulatedNode node) {
    return shards.cluster.await(node.command("shards", "list", "{}"));
  }

  @Test
  void deadNodeIsReplacedByAnother() {
    for (int i = 0; i < 100; i++) {
      assertThat(shards.execute(1 + i % 3, "append a " + i + ",")).endsWith(i + ",");
    }
    SimulatedNode added = shards.add();
    shards.cluster.node(1).kill();
    shards.cluster.advance(Duration.ofSeconds(60));
    shards.cluster.node(2).kill();

    assertThat(shards.execute(3, "append a x")).startsWith("0,1,2,").endsWith("98,99,x");
    assertThat(list(added))
        .contains("\"state\":\"leader\"")
        .contains("node-4")
        .contains("\"healthy\":");
  }

  @Test
  void nodeWithAnEmptyDiskIsANewMemberThatCopiesFirst() {
    assertThat(shards.execute(1, "append a x")).isEqualTo("x");
    SimulatedNode wiped = shards.cluster.node(1);
    wiped.kill();
    wiped.files().wipe();
    shards.restart(wiped);
    shards.cluster.advance(Duration.ofSeconds(20));
    shards.cluster.node(2).kill();

    assertThat(shards.execute(1, "append a y")).isEqualTo("xy");
  }

  @Test
  void wipedNodeDoesNotStandInForAMissingOne() {
    assertThat(shards.execute(1, "append a x")).isEqualTo("x");
    SimulatedNode wiped = shards.cluster.node(1);
    shards.cluster.node(2).kill();
    wiped.kill();
    wiped.files().wipe();
    shards.restart(wiped);

    assertThatThrownBy(() -> shards.execute(3, "append a y"))
        .hasCauseInstanceOf(RuntimeFailure.class);
    shards.restart(shards.cluster.node(2));
    assertThat(shards.query(3, "a")).startsWith("x");
  }

  @Test
  void anotherNumberOfShardsIsRefusedWithTheCure() {
    assertThat(shards.execute(1, "append a x")).isEqualTo("x");
    SimulatedNode node = shards.cluster.node(1);
    node.kill();
    var services = node.start();

    assertThatThrownBy(() ->
            RaftShards.open(
                services, "shards", SETTINGS.withSpace(new HashSpace(24, 3)), Registers::new))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage("[shards] has 2 shards for ever, but the settings say 24; set them back to 2");
  }

  private static List<String> holders(ShardStatus shard) {
    return shard.replicas().stream().map(ShardStatus.Replica::node).toList();
  }

  @Test
  void joiningNodeGetsItsShareAndTheOldReplicasAreDeleted() {
    var twelve = new SimulatedShards(3, 1, ShardSettings.DEFAULT);
    assertThat(twelve.execute(1, "append a x")).isEqualTo("x");
    twelve.add();
    twelve.advanceSeconds(20);

    for (int node = 1; node <= 4; node++) {
      String name = "node-" + node;
      List<ShardStatus> seen = twelve.list(node);
      assertThat(seen)
          .allMatch(each -> each.healthy() && each.replicas().size() == 3)
          .allMatch(each -> holders(each).contains(name) == (each.last().index() > 0));
      assertThat(seen.stream().filter(each -> each.leader().equals(name))).hasSizeBetween(1, 4);
    }
  }

  @Test
  void stoppedNodeIsReplacedBeforeItLeavesButADeadOneIsAwaited() {
    var twelve = new SimulatedShards(5, 1, ShardSettings.DEFAULT);
    twelve.advanceSeconds(10);

    twelve.cluster.node(1).shutDown();
    assertThat(twelve.list(3)).noneMatch(each -> holders(each).contains("node-1"));

    twelve.cluster.node(2).kill();
    twelve.advanceSeconds(30);
    assertThat(twelve.list(3)).anyMatch(each -> each.note().equals("waits for node-2"));
    assertThat(twelve.cluster.node(3).healthIssues())
        .singleElement()
        .asString()
        .contains("waits for node-2");
  }

  @Test
  void clientFindsTheShardsAfterAllFirstMembersHaveLeft() {
    shards.open(shards.cluster.addClient());
    assertThat(shards.execute(4, "append a x")).isEqualTo("x");
    for (int node = 1; node <= 3; node++) {
      shards.add();
      shards.advanceSeconds(5);
      shards.cluster.node(node).leave();
    }
    shards.advanceSeconds(5);

    assertThat(shards.on(4).ownerOf("a")).isPresent().isEqualTo(shards.on(5).ownerOf("a"));
    assertThat(shards.execute(4, "append a y")).isEqualTo("xy");
  }

  @Test
  void clientFollowsWorkersThatHaveAllBegunAnew() {
    shards.open(shards.cluster.addClient());
    assertThat(shards.execute(4, "append a x")).isEqualTo("x");
    IntStream.rangeClosed(1, 3).forEach(shards::wipe);

    assertThat(shards.execute(1, "append a y")).isEqualTo("y");
    assertThat(shards.execute(4, "append a z")).isEqualTo("yz");
  }

  @Test
  void noWriteIsLostWhenAnyNodeIsKilledAtAnyStepOfAMove() {
    for (int seed = 1; seed <= 24; seed++) {
      var moving = new SimulatedShards(3, seed, SETTINGS);
      var expected = new StringBuilder();
      for (int i = 0; i < 60; i++) {
        if (i == 30) {
          moving.add();
        }
        if (i == 30 + seed) {
          SimulatedNode victim = moving.cluster.node(1 + seed % 4);
          victim.kill();
          moving.restart(victim);
        }
        assertThat(moving.execute(1 + i % 3, "append a " + i))
            .as("seed %d", seed)
            .isEqualTo(expected.append(i).toString());
        moving.cluster.advance(Duration.ofMillis(20));
      }
      moving.advanceSeconds(10);
      assertThat(moving.list(4)).as("seed %d", seed).allMatch(ShardStatus::healthy);
    }
  }
}
