package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests where and when shards of in-memory entities are placed. */
final class AllocationPolicyTest {

  private static final NodeId OWNER = new NodeId("owner");
  private static final NodeId BUSY = new NodeId("busy");
  private static final NodeId IDLE = new NodeId("idle");
  private static final Map<NodeId, List<Integer>> OTHERS =
      Map.of(BUSY, List.of(1), IDLE, List.of());
  private static final Map<NodeId, List<Integer>> ALL =
      Map.of(OWNER, List.of(2, 3), BUSY, List.of(1), IDLE, List.of());
  private static final long MOVE = AllocationPolicy.MOVE_DELAY.toNanos();

  private final AllocationPolicy policy = new AllocationPolicy(_ -> Optional.of(OWNER), _ -> true);

  @Test
  void shardGoesToItsOwnerRegardlessOfLoad() {
    assertThat(policy.allocate(0, ALL, ALL.keySet(), 0)).contains(OWNER);
  }

  @Test
  void shardOfADeadOwnerGoesToTheLeastLoadedNodeAtOnce() {
    assertThat(policy.allocate(0, OTHERS, OTHERS.keySet(), 0)).contains(IDLE);
  }

  @Test
  void shardWaitsALimitedTimeForTheRegionOfItsOwner() {
    assertThat(policy.allocate(0, OTHERS, ALL.keySet(), 0)).isEmpty();
    assertThat(policy.allocate(0, OTHERS, ALL.keySet(), AllocationPolicy.START_DELAY.toNanos()))
        .contains(IDLE);
  }

  @Test
  void misplacedShardMovesOnlyAfterAllMembersWereReachableForTheDelay() {
    assertThat(policy.rebalance(ALL, true, 0)).isEmpty();
    assertThat(policy.rebalance(ALL, false, MOVE)).isEmpty();
    assertThat(policy.rebalance(ALL, true, 2 * MOVE)).isEmpty();
    assertThat(policy.rebalance(ALL, true, 3 * MOVE)).containsExactly(1);
  }

  @Test
  void shardStaysWhileItsOwnerHasNoRegion() {
    assertThat(policy.rebalance(OTHERS, true, 0)).isEmpty();
    assertThat(policy.rebalance(OTHERS, true, MOVE)).isEmpty();
  }

  @Test
  void standbyRegionNeitherGetsNorKeepsShards() {
    var host = new NodeId("host");
    var standby = new AllocationPolicy(_ -> Optional.of(OWNER), host::equals);
    var regions = Map.of(OWNER, List.of(1), host, List.of(2, 3));

    assertThat(standby.allocate(0, regions, Set.of(), 0)).contains(host);
    assertThat(standby.rebalance(regions, true, 0)).isEmpty();
    assertThat(standby.rebalance(regions, true, AllocationPolicy.MOVE_DELAY.toNanos()))
        .containsExactly(1);
  }
}
