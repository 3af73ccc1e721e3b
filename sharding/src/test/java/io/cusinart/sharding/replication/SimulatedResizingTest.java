package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.operator.NodeHandover;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.directory.MemberCondition;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests drains, stops, restarts and nodes of different sizes on a simulated cluster. */
@Tag("pure")
final class SimulatedResizingTest {

  private static final ShardSettings SETTINGS = SimulatedShards.SETTINGS.withSnapshotBytes(2_000);
  private static final int MIB = 1 << 20;

  private static SimulatedShards start(int nodes, ShardSettings settings) {
    var shards = new SimulatedShards(nodes, 1, settings);
    assertThat(shards.execute(1, "append a x")).isEqualTo("x");
    shards.advanceSeconds(6);
    return shards;
  }

  /** Makes the copy of the first shard take about ten seconds. */
  private static void slowDownCopies(SimulatedShards shards, int node) {
    shards.pad(node, 0, 8 * MIB);
    shards.advanceSeconds(3);
    shards.cluster.setLatency(Duration.ofMillis(150), Duration.ofMillis(150));
  }

  private static void addWithHeap(SimulatedShards shards, int mebibytes) {
    SimulatedNode added = shards.cluster.addWorker();
    added.setMaxHeapBytes((long) mebibytes * MIB);
    shards.open(added);
    shards.advanceSeconds(12);
  }

  @Test
  void threeNodesAreDrainedToOne() {
    var shards = start(3, SETTINGS);
    shards.cluster.node(3).drain();
    shards.cluster.node(1).drain();

    assertThat(shards.execute(2, "append a y")).isEqualTo("xy");
    assertThat(shards.holdersSeenBy(2)).containsOnly(List.of("node-2"));
    assertThatThrownBy(shards.cluster.node(2)::drain).hasMessageContaining("has no other node");
  }

  @Test
  void drainWaitsForASlowCopy() {
    var shards = start(5, SETTINGS);
    shards.open(shards.cluster.addClient());
    slowDownCopies(shards, 6);
    for (String each : shards.holdersSeenBy(6).getFirst()) {
      shards.cluster.node(Integer.parseInt(each.substring("node-".length()))).drain();
    }

    assertThat(shards.execute(6, "append a y")).isEqualTo("xy");
  }

  @Test
  void drainRightAfterAWipeRemovesTheFormerDisk() {
    var shards = start(3, SETTINGS);
    shards.cluster.setLatency(Duration.ofMillis(150), Duration.ofMillis(150));
    shards.wipe(3);
    shards.cluster.node(3).drain();
    shards.advanceSeconds(2);

    assertThat(shards.holdersSeenBy(1)).containsOnly(List.of("node-1", "node-2"));
  }

  @Test
  void drainIsRefusedWhileAnotherVoterIsExpectedBack() {
    var shards = start(3, SETTINGS.withReplaceAfter(Duration.ofSeconds(30)));
    shards.cluster.node(2).shutDown();
    shards.advanceSeconds(5);
    assertThatThrownBy(shards.cluster.node(3)::drain)
        .hasMessageContaining("would lose its majority without node-2");
    assertThat(shards.execute(3, "append a y")).isEqualTo("xy");

    shards.advanceSeconds(30);
    shards.cluster.node(3).drain();
    assertThat(shards.execute(1, "append a z")).isEqualTo("xyz");
  }

  @Test
  void drainIsCancelledWhenItsOnlySuccessorDies() {
    var shards = start(1, SETTINGS.withSpace(new HashSpace(1, 3)));
    slowDownCopies(shards, 1);
    SimulatedNode successor = shards.add();
    shards.advanceSeconds(2);
    CompletionStage<Void> handover = shards.cluster.node(1).handOver();
    assertThat(
            shards.cluster.await(
                shards.cluster.node(1).command(NodeHandover.SERVICE, "progress", "{}")))
        .contains("left to hand over: 1");
    successor.kill();

    assertThatThrownBy(() -> shards.cluster.await(handover))
        .hasMessageContaining("has no other node");
    assertThat(shards.execute(1, "append a y")).isEqualTo("xy");
    shards.advanceUntil(() -> shards.cluster.node(1).healthIssues().isEmpty());
  }

  @Test
  void nodeThatIsNotRemovedAfterItsHandoverTakesReplicasAgain() {
    var shards = start(2, SETTINGS);
    shards.cluster.await(shards.cluster.node(2).handOver());
    shards.advanceSeconds(130);

    assertThat(shards.holdersSeenBy(1)).containsOnly(List.of("node-1", "node-2"));
  }

  @Test
  void stoppedNodesKeepTheirVotesAndBecomeReadyOneAfterAnother() {
    var shards = start(3, SETTINGS);
    shards.cluster.nodes().forEach(SimulatedNode::shutDown);
    for (int node : List.of(1, 2)) {
      shards.restart(shards.cluster.node(node));
      shards.advanceUntil(() -> shards.isReady(node));
    }

    assertThat(shards.execute(1, "append a y")).isEqualTo("xy");
  }

  @Test
  void restartedNodeIsReadyOnlyWhenItHasCaughtUp() {
    for (boolean wiped : List.of(false, true)) {
      var shards = start(3, SETTINGS);
      SimulatedNode node = shards.cluster.node(3);
      node.shutDown();
      if (wiped) {
        node.files().wipe();
      }
      shards.advanceSeconds(5);
      slowDownCopies(shards, 1);
      shards.cluster.setLatency(Duration.ofMillis(250), Duration.ofMillis(250));
      long written = shards.list(1).getFirst().last().index();
      shards.restart(node);
      shards.advanceUntil(() -> shards.isReady(3));

      assertThat(shards.list(3).getFirst().last().index()).isGreaterThanOrEqualTo(written);
      shards.cluster.node(1).kill();
      shards.cluster.setLatency(Duration.ofMillis(1), Duration.ofMillis(2));
      assertThat(shards.execute(3, "append a y")).isEqualTo("xy");
    }
  }

  @Test
  void replacedDiskLosesItsVoteWithFewerNodesThanReplicas() {
    var shards = start(3, SETTINGS.withSpace(new HashSpace(1, 5)));
    shards.wipe(3);
    shards.advanceSeconds(10);
    shards.cluster.node(2).kill();

    assertThat(shards.execute(1, "append a y")).isEqualTo("xy");
  }

  @Test
  void shardWhoseMajorityHasLostItsSnapshotsCanBeRecovered() {
    var shards = start(3, SETTINGS);
    shards.pad(1, 0, 1);
    shards.advanceSeconds(3);
    shards.cluster.node(1).kill();
    shards.execute(2, "append b y");
    for (SimulatedNode each : shards.cluster.nodes().subList(1, 3)) {
      each.kill();
      each.files().wipe("shards-snapshots");
    }
    shards.cluster.nodes().forEach(shards::restart);
    shards.advanceSeconds(10);

    assertThat(shards.list(1).getFirst().lost()).isTrue();
    shards.cluster.await(shards.cluster.node(1).command("shards", "recover", "{\"shard\":0}"));
    assertThat(shards.execute(2, "append a z")).isEqualTo("xz");
  }

  @Test
  void smallNodeTakesOnlyTheReplicasThatFitAndGivesUpOneThatOutgrowsIt() {
    var shards = start(1, SimulatedShards.SETTINGS);
    shards.pad(1, 0, 30 * MIB);
    shards.pad(1, 1, 30 * MIB);
    addWithHeap(shards, 96);
    assertThat(shards.holdersSeenBy(1))
        .containsExactly(List.of("node-1", "node-2"), List.of("node-1"));
    assertThat(shards.cluster.node(2).healthIssues())
        .singleElement()
        .matches(each -> !each.blocking())
        .asString()
        .contains("does not fit on node-2");
    assertThatThrownBy(shards.cluster.node(1)::drain).hasMessageContaining("enough memory");

    shards.pad(1, 0, 60 * MIB);
    shards.advanceSeconds(10);
    assertThat(shards.holdersSeenBy(1))
        .containsExactly(List.of("node-1"), List.of("node-1", "node-2"));
  }

  @Test
  void nodeTakesAsMuchAsAnEqualOneHolds() {
    var shards = start(1, SimulatedShards.SETTINGS);
    shards.cluster.node(1).setMaxHeapBytes(96 * MIB);
    shards.pad(1, 0, 60 * MIB);
    addWithHeap(shards, 96);

    assertThat(shards.holdersSeenBy(1)).containsOnly(List.of("node-1", "node-2"));
  }

  @Test
  void replicaNeedsFourTimesItsSizeOnDisk() {
    var table =
        PartitionTable.initial(new ShardTable(1, 2, 3, List.of(new ShardTable.Member(1, "a"))));
    var condition =
        new MemberCondition(
            false, MemberCondition.Content.DATA, 1L << 30, 600, List.of(100L, 100L), List.of());
    var budget = new ReplicaBudget(table, Map.of(1L, condition, 2L, condition));

    assertThat(budget.fits(2, 0)).isTrue();
    budget.spend(0, List.of(1L, 2L));
    assertThat(budget.fits(2, 1)).isFalse();
  }
}
