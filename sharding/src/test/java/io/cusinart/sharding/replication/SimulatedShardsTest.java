package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.internal.protocol.SizeLimits;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests replicated shards on a simulated cluster. */
final class SimulatedShardsTest {

  private final SimulatedShards shards = new SimulatedShards(3, 1, SimulatedShards.SETTINGS);

  @Test
  void everyNodeCarriesOutCommandsAndSeesThemAtOnce() {
    assertThat(shards.execute(1, "append a x")).isEqualTo("x");
    assertThat(shards.execute(2, "append a y")).isEqualTo("xy");
    assertThat(shards.query(3, "a")).isEqualTo("xy");
  }

  @Test
  void allNodesNameTheSameOwnerOfAKeyAndAnotherOneAfterItsDeath() {
    assertThat(shards.execute(1, "append a x")).isEqualTo("x");
    shards.cluster.advance(Duration.ofSeconds(5));
    NodeId owner = shards.on(1).ownerOf("a").orElseThrow();
    assertThat(shards.on(2).ownerOf("a")).contains(owner);
    assertThat(shards.on(3).ownerOf("a")).contains(owner);

    shards.cluster.nodes().stream()
        .filter(each -> each.id().equals(owner))
        .forEach(SimulatedNode::kill);
    shards.cluster.advance(Duration.ofSeconds(5));
    int other = shards.cluster.node(1).isRunning() ? 1 : 2;
    assertThat(shards.on(other).ownerOf("a")).isPresent().get().isNotEqualTo(owner);
  }

  @Test
  void shardsGoOnWhenAnyOneNodeIsKilled() {
    var expected = new StringBuilder();
    for (int killed = 1; killed <= 3; killed++) {
      int other = killed % 3 + 1;
      assertThat(shards.execute(other, "append a " + killed)).isEqualTo(expected + "" + killed);
      shards.cluster.node(killed).kill();

      assertThat(shards.query(other, "a")).isEqualTo(expected + "" + killed);
      assertThat(shards.execute(other, "append a -")).isEqualTo(expected + "" + killed + "-");
      expected.append(killed).append('-');
      shards.restart(shards.cluster.node(killed));
    }
    assertThat(shards.query(1, "a")).isEqualTo("1-2-3-");
  }

  @Test
  void commandThatIsTooLargeIsRefusedOnEveryNode() {
    byte[] large = new byte[SizeLimits.MAX_REQUEST_BYTES + 1];
    for (int node = 1; node <= 3; node++) {
      var reply = shards.on(node).execute(0, large);
      assertThatThrownBy(() -> shards.cluster.await(reply))
          .hasCauseInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("8388608");
    }
  }

  @Test
  void deadLeaderIsReplacedBeforeTheElectionTimeout() {
    shards.advanceSeconds(6);
    int leader = shards.leaderSeenBy(1);
    shards.cluster.node(leader).suspect();
    shards.cluster.node(leader).kill();
    var reply = shards.on(leader % 3 + 1).execute(0, Registers.bytes("append a x"));
    shards.cluster.advance(Duration.ofMillis(750));

    assertThat(reply).isCompleted();
  }

  @Test
  void commandsWithoutBatchingGetAnEntryEach() {
    var single = new SimulatedShards(3, 1, SimulatedShards.SETTINGS.withBatching(false));
    IntStream.range(0, 200)
        .mapToObj(_ -> single.on(1).execute(0, Registers.bytes("append a x")))
        .toList()
        .forEach(single.cluster::await);
    single.advanceSeconds(1);

    assertThat(single.query(2, "a")).hasSize(200);
    assertThat(single.list(1).getFirst().last().index()).isGreaterThan(200);
  }

  @Test
  void labelsGiveANodeItsZoneAndWeight() {
    assertThat(describe("zone=north", "shard-weight=2.5"))
        .isEqualTo(new HashSpace.Node(1, 2.5, "north"));
    assertThat(describe("ssd", "shard-weight=2,5")).isEqualTo(new HashSpace.Node(1, 1, ""));
  }

  private static HashSpace.Node describe(String... labels) {
    return ShardAssignment.describe(
        1, new NodeInfo(new NodeId("a"), 1, "a:1", Set.of(labels), true, NodeState.UP));
  }
}
