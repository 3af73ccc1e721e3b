package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Storage;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests shards on simulated disks that are full, slow, broken, restored and lost. */
@Tag("pure")
final class SimulatedDisksTest {

  private final SimulatedShards shards =
      new SimulatedShards(3, 1, SimulatedShards.SETTINGS.withSnapshotBytes(2_000));
  private final SimulatedCluster cluster = shards.cluster;
  private int leader;
  private int second;
  private int third;

  @BeforeEach
  void writeAndFindTheLeader() {
    assertThat(shards.execute(1, "append a x")).isEqualTo("x");
    shards.advanceSeconds(6);
    leader = shards.leaderSeenBy(1);
    second = leader % 3 + 1;
    third = second % 3 + 1;
  }

  private void writeSnapshots() {
    for (int i = 0; i < 60; i++) {
      assertThat(shards.execute(leader, "write b " + i)).isEqualTo("done");
      cluster.advance(Duration.ofMillis(20));
    }
  }

  private Storage storageOf(int node) {
    return cluster.node(node).services().storage("shards").orElseThrow();
  }

  private void assertRefuses(int node) {
    assertThatThrownBy(() -> shards.query(node, "a"))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
  }

  private void recover(int node) {
    cluster.await(cluster.node(node).command("shards", "recover", "{\"shard\":0}"));
  }

  @Test
  void fullDiskStopsItsReplicasUntilThereIsRoom() {
    cluster.node(leader).files().fill();
    assertThat(shards.execute(leader, "append a y")).isEqualTo("xy");
    shards.advanceSeconds(4);
    assertThat(cluster.node(leader).healthIssues())
        .singleElement()
        .asString()
        .contains("the disk is full");

    cluster.node(leader).files().repair();
    shards.advanceSeconds(6);
    assertThat(cluster.node(leader).healthIssues()).isEmpty();
    cluster.node(second).kill();
    assertThat(shards.execute(leader, "append a z")).isEqualTo("xyz");
  }

  @Test
  void replicasStayStoppedAfterAFailedFsync() {
    cluster.node(leader).files().fail();
    assertThat(shards.execute(leader, "append a y")).isEqualTo("xy");
    shards.advanceSeconds(2);
    cluster.node(leader).files().repair();
    cluster.node(second).kill();

    assertRefuses(third);
    assertThat(cluster.node(leader).healthIssues()).singleElement().matches(HealthIssue::blocking);
  }

  @Test
  void leaderWithASlowDiskHandsOver() {
    cluster.node(leader).files().setSyncTime(Duration.ofSeconds(4), Duration.ofSeconds(4));
    assertThat(shards.execute(second, "append a y")).isEqualTo("xy");
    shards.advanceSeconds(5);

    assertThat(shards.leaderSeenBy(second)).isNotEqualTo(leader);
  }

  @Test
  void followerWhoseDiskHangsQueuesNoFurtherEntriesAndCatchesUpLater() {
    cluster.node(third).files().setSyncTime(Duration.ofSeconds(40), Duration.ofSeconds(40));
    for (int i = 0; i < 5; i++) {
      writeSnapshots();
    }
    var before = shards.list(third).getFirst().last();
    for (int i = 0; i < 10; i++) {
      writeSnapshots();
    }
    assertThat(shards.list(third).getFirst().last()).isEqualTo(before);

    cluster.node(third).files().setSyncTime(Duration.ofMillis(1), Duration.ofMillis(1));
    shards.advanceSeconds(90);
    cluster.node(second).kill();
    assertThat(shards.execute(third, "append a y")).isEqualTo("xy");
  }

  @Test
  void slowDisksOnAllNodesFailNoCommand() {
    cluster
        .nodes()
        .forEach(each -> each.files().setSyncTime(Duration.ofMillis(500), Duration.ofSeconds(2)));
    writeSnapshots();
    assertThat(shards.query(third, "b")).isEqualTo("59");
  }

  @Test
  void electionEndsAlthoughEachVoteTakesLongerThanItsTimeout() {
    cluster
        .nodes()
        .forEach(each -> each.files().setSyncTime(Duration.ofSeconds(3), Duration.ofSeconds(3)));
    cluster.node(leader).kill();
    shards.advanceSeconds(20);
    assertThat(shards.query(second, "a")).isEqualTo("x");
  }

  @Test
  void logIsCutWhileAFollowerIsDead() {
    cluster.node(third).kill();
    for (int i = 0; i < 5; i++) {
      writeSnapshots();
    }
    cluster.node(leader).kill();
    cluster.node(leader).start();

    AppendLog entries = storageOf(leader).log("entries-0");
    assertThat(entries.next() - entries.first()).isLessThan(60);
  }

  @Test
  void replicaWithoutItsSnapshotElectsNobodyWhoLacksItsEntries() {
    cluster.node(third).kill();
    writeSnapshots();
    cluster.node(leader).kill();
    cluster.node(second).kill();
    cluster.node(second).files().wipe("shards-snapshots");
    shards.restart(cluster.node(second));
    shards.restart(cluster.node(third));
    assertRefuses(third);

    shards.restart(cluster.node(leader));
    assertThat(shards.query(third, "b")).isEqualTo("59");
  }

  @Test
  void restoredDiskIsANewMember() {
    Runnable restore = backUp(second);
    shards.advanceSeconds(3);
    cluster.node(third).kill();
    assertThat(shards.execute(leader, "append a y")).isEqualTo("xy");
    cluster.node(leader).kill();
    restore.run();
    shards.restart(cluster.node(third));
    assertRefuses(third);

    shards.restart(cluster.node(leader));
    shards.advanceSeconds(10);
    cluster.node(leader).kill();
    assertThat(shards.execute(second, "append a z")).isEqualTo("xyz");
  }

  /** Restarts a node, and returns an action that restarts it with the logs that it has now. */
  private Runnable backUp(int number) {
    SimulatedNode node = cluster.node(number);
    node.kill();
    node.start();
    List<Consumer<Storage>> copies =
        storageOf(number).logs().stream()
            .sorted()
            .map(each -> copyOf(storageOf(number), each))
            .toList();
    shards.open(node);
    return () -> {
      node.kill();
      node.files().wipe();
      node.start();
      copies.forEach(each -> each.accept(storageOf(number)));
      shards.open(node);
    };
  }

  private static Consumer<Storage> copyOf(Storage source, String name) {
    try (AppendLog log = source.log(name)) {
      long first = log.first();
      List<byte[]> entries = first == log.next() ? List.of() : log.read(first, Integer.MAX_VALUE);
      return target -> {
        try (AppendLog copy = target.log(name)) {
          copy.truncateBefore(first);
          entries.forEach(copy::append);
        }
      };
    }
  }

  @Test
  void recoveryFormsTheGroupAnewFromTheLastReplica() {
    writeSnapshots();
    shards.wipe(leader);
    shards.wipe(second);
    assertRefuses(third);
    assertThat(shards.list(third)).allMatch(ShardStatus::lost);

    recover(third);
    shards.advanceSeconds(10);
    cluster.node(third).kill();
    assertThat(shards.execute(leader, "append a y")).isEqualTo("xy");
  }

  @Test
  void disksThatReturnAfterARecoveryGiveUpTheirLaterEntries() {
    cluster.node(third).kill();
    writeSnapshots();
    cluster.node(leader).kill();
    cluster.node(second).kill();
    shards.restart(cluster.node(third));
    shards.advanceSeconds(5);
    recover(third);
    assertThat(shards.execute(third, "append b new")).isEqualTo("new");

    shards.restart(cluster.node(leader));
    shards.restart(cluster.node(second));
    shards.advanceSeconds(10);
    cluster.node(third).kill();
    assertThat(shards.query(leader, "b")).isEqualTo("new");
  }

  @Test
  void recoveryOfAShardWithAMajorityIsRefused() {
    cluster.node(leader).kill();

    assertThatThrownBy(() -> recover(second)).hasMessageContaining("has a majority");
  }

  @Test
  void nodeWithTheDataOfAnotherClusterServesNothingAndHarmsNobody() {
    Runnable restore = backUp(1);
    IntStream.rangeClosed(1, 3).forEach(shards::wipe);
    assertThat(shards.execute(2, "append a new")).isEqualTo("new");
    restore.run();

    assertRefuses(1);
    assertThat(cluster.node(1).healthIssues()).singleElement().asString().contains("other shards");
    assertThat(shards.query(2, "a")).isEqualTo("new");
  }
}
