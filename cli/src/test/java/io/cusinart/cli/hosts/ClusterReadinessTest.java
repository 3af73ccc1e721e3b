package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.internal.debug.CommandJson;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.services.HealthIssue;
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
