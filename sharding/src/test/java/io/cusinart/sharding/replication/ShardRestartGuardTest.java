package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.sharding.raft.LogPosition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ShardRestartGuardTest {

  private static final NodeId A = new NodeId("a");
  private static final ShardStatus.Replica LEADER = new ShardStatus.Replica("a", "leader", 0);
  private static final ShardStatus.Replica FOLLOWER = new ShardStatus.Replica("b", "follower", 0);

  private static ShardRestartGuard guardOf(ShardStatus.Replica... replicas) {
    var shard =
        new ShardStatus("kvs", 0, "a", 1, List.of(replicas), false, new LogPosition(1, 1), "", "");
    return new ShardRestartGuard(A, () -> List.of(shard), Optional::empty);
  }

  private static ShardRestartGuard withThird(String state, long lag) {
    return guardOf(LEADER, FOLLOWER, new ShardStatus.Replica("c", state, lag));
  }

  @Test
  void aWorkerThatHasJustStartedDelaysOnlyTheOthers() {
    var starting = new ShardRestartGuard(A, List::of, () -> Optional.of("behind"));
    assertThat(starting.findNeedFor(new NodeId("b"))).isPresent();
    assertThat(starting.findNeedFor(A)).isEmpty();
  }

  @Test
  void aVoterWaitsUntilTheOtherReplicasHaveCaughtUp() {
    assertThat(withThird("follower", 0).findNeedFor(A)).isEmpty();
    assertThat(withThird("away", 0).findNeedFor(A)).contains("the shards of kvs wait for c");
    assertThat(withThird("follower", GroupPlan.MAX_LAG + 1).findNeedFor(A)).isPresent();
  }

  @Test
  void aWorkerWhoseReplicaHasStoppedNeedNotWait() {
    assertThat(withThird("stopped", 0).findNeedFor(new NodeId("c"))).isEmpty();
  }

  @Test
  void aShardWithTwoReplicasWouldBeInterrupted() {
    assertThat(withThird("follower", 0).previewLoss()).isEmpty();
    assertThat(guardOf(LEADER, FOLLOWER).previewLoss()).isPresent();
  }
}
