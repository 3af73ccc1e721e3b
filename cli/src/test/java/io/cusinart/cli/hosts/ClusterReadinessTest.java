package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.sharding.raft.LogPosition;
import io.cusinart.sharding.replication.ShardStatus;
import io.cusinart.sharding.replication.ShardStatus.Replica;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ClusterReadinessTest {

  private static final List<String> ALL = List.of("ada", "bo", "cy");

  private static NodeLine up(String name, HealthIssue... issues) {
    var node = new NodeInfo(new NodeId(name), 1, name + ":7000", Set.of(), true, NodeState.UP);
    return new NodeLine(node, CommandJson.read("{}", LoadReport.class), List.of(issues));
  }

  private static ClusterReadiness cluster(NodeLine... nodes) {
    return new ClusterReadiness(new Status("cusinart", "ada", "", List.of(nodes)));
  }

  @Test
  void restartWaitsForMissingNodesAndIncompleteShards() {
    HealthIssue copying = HealthIssue.warns("shards-kvs", "shard 1 waits for cy");
    assertThat(cluster(up("ada"), up("bo")).findObstacleToRestart("ada", ALL))
        .hasValue("cy is not up");
    assertThat(cluster(up("ada"), up("bo", copying), up("cy")).findObstacleToRestart("ada", ALL))
        .hasValue("bo reports: shard 1 waits for cy");
  }

  @Test
  void warningsAndProblemsOfTheNodeItselfDoNotDelayItsRestart() {
    ClusterReadiness cluster =
        cluster(
            up("ada", HealthIssue.blocks("actors", "stuck")),
            up("bo", HealthIssue.warns("disk", "75 %")),
            up("cy"));
    assertThat(cluster.findObstacleToRestart("ada", ALL)).isEmpty();
    assertThat(cluster.findObstacleToRestart("bo", ALL)).hasValue("ada reports: stuck");
  }

  @Test
  void shardIsStrandedOnlyIfItsReplicaOnAnAbsentHostIsAway() {
    assertThat(ClusterReadiness.findStrandedShard(List.of(shardWith("away")), List.of("cy")))
        .hasValue("shard 3 of kvs lacks its replica on cy");
    assertThat(ClusterReadiness.findStrandedShard(List.of(shardWith("follower")), List.of("cy")))
        .isEmpty();
    assertThat(ClusterReadiness.findStrandedShard(List.of(shardWith("away")), List.of("di")))
        .isEmpty();
  }

  private static ShardStatus shardWith(String stateOfCy) {
    List<Replica> replicas =
        List.of(
            new Replica("ada", "leader", 0),
            new Replica("bo", "follower", 0),
            new Replica("cy", stateOfCy, 0));
    return new ShardStatus("kvs", 3, "ada", 1, replicas, false, new LogPosition(1, 1), "", "");
  }

  @Test
  void twoReachedHostsOfALargerClusterStillNeedCompleteShards() {
    List<NodeLine> nodes =
        List.of(up("ada"), up("bo", HealthIssue.warns("shards-kvs", "shard 1 waits for cy")));
    var cluster = new ClusterReadiness(new Status("cusinart", "ada", "", nodes, 3));
    assertThat(cluster.findObstacleToRestart("ada", List.of("ada", "bo"))).isPresent();
    assertThat(cluster.hasMajorityOf(3)).isTrue();
    assertThat(cluster.hasMajorityOf(4)).isFalse();
  }

  @Test
  void nodeHasStartedWhenItHasCaughtUpEvenIfItIsBusy() {
    assertThat(
            cluster(up("ada", HealthIssue.blocks("queue", "full"))).findUnstarted(List.of("ada")))
        .isEmpty();
    assertThat(
            cluster(up("ada", HealthIssue.blocks("shards-kvs", "behind")))
                .findUnstarted(List.of("ada")))
        .isPresent();
  }
}
