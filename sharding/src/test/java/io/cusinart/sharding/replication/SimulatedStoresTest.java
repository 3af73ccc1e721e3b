package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Storage;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import io.cusinart.testkit.services.SimulatedNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests stores that were founded apart from each other and meet in one cluster. */
@Tag("pure")
final class SimulatedStoresTest {

  /** Founds one store on the first nodes and one on as many further nodes, and then joins them. */
  private static SimulatedShards meet(int nodes, long seed, String first, String second) {
    var shards = new SimulatedShards(nodes, seed, SimulatedShards.SETTINGS);
    List<SimulatedNode> founders = shards.cluster.nodes();
    writeUnlessEmpty(shards, 1, first);
    founders.forEach(SimulatedNode::kill);
    shards.advanceSeconds(5);
    founders.forEach(_ -> shards.add());
    writeUnlessEmpty(shards, nodes + 1, second);
    founders.forEach(shards::restart);
    return shards;
  }

  private static void writeUnlessEmpty(SimulatedShards shards, int node, String text) {
    assertThat(shards.query(node, "a")).isEmpty();
    if (!text.isEmpty()) {
      shards.execute(node, "append a " + text);
    }
    shards.advanceSeconds(3);
  }

  private static void assertOneStore(SimulatedShards shards, String written) {
    shards.advanceSeconds(20);
    var expected = new StringBuilder(written);
    for (int node = 1; node <= shards.cluster.nodes().size(); node++) {
      assertThat(shards.execute(node, "append a " + node))
          .isEqualTo(expected.append(node).toString());
      assertThat(shards.cluster.node(node).healthIssues()).isEmpty();
    }
  }

  @Test
  void newNodeWaitsForAWorkerThatLeftBeforeItAnswered() {
    var shards = new SimulatedShards(1, 1, SimulatedShards.SETTINGS);
    writeUnlessEmpty(shards, 1, "x");
    shards.add();
    shards.cluster.node(1).kill();

    assertThatThrownBy(() -> shards.execute(2, "append a lost"))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
    shards.restart(shards.cluster.node(1));
    assertOneStore(shards, "x");
  }

  @Test
  void emptyStoreGivesWay() {
    for (int seed = 1; seed <= 3; seed++) {
      int nodes = 1 + seed % 3;
      assertOneStore(meet(nodes, seed, "x", ""), "x");
      assertOneStore(meet(nodes, seed, "", "x"), "x");
      assertOneStore(meet(nodes, seed, "", ""), "");
    }
  }

  @Test
  void emptyStoreAcknowledgesNothingBeforeItGivesWay() {
    var shards = meet(1, 1, "", "x");

    assertThatThrownBy(() -> shards.execute(1, "append a lost"))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
    assertOneStore(shards, "x");
  }

  @Test
  void emptyStoreLeavesTheSnapshotsOfOtherStoresAlone() {
    var shards = meet(1, 1, "", "x");
    Storage snapshots = shards.cluster.node(1).services().storage("shards-snapshots").orElseThrow();
    String foreign = SnapshotStore.nameOf(0, 0) + "-0123456789abcdef";
    try (AppendLog log = snapshots.log(foreign)) {
      var _ = log.append(new byte[] {0, 1});
    }

    assertOneStore(shards, "x");
    assertThat(snapshots.logs()).contains(foreign);
  }

  @Test
  void storesWithDataAreBothKeptAndTheWarningNamesTheNodeOfTheSmaller() {
    var shards = meet(1, 1, "x".repeat(500), "y");
    shards.advanceSeconds(30);

    assertThat(shards.query(1, "a")).hasSize(500);
    assertThat(shards.query(2, "a")).isEqualTo("y");
    assertThat(shards.cluster.node(1).healthIssues())
        .isEqualTo(shards.cluster.node(2).healthIssues())
        .singleElement()
        .asString()
        .contains("restart [node-2] with an empty data directory");
  }
}
