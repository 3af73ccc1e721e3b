package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.cli.admin.StatusCommand;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.services.HealthIssue;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The table that {@code status} prints. */
final class StatusCommandTest {

  private static String lastLine(int stuck) {
    var node = new NodeInfo(new NodeId("node-1"), 1, "h:1", Set.of("gpu"), true, NodeState.UP);
    var load = new LoadReport(1, 2, 0.5, 10 << 20, 100 << 20, 3, 2, 0, 42, 0, stuck, null);
    var out = new StringWriter();
    StatusCommand.print(
        new Status("c", "node-1", "h:1", List.of(new NodeLine(node, load, List.of()))),
        new PrintWriter(out, true));
    return out.toString().lines().toList().getLast();
  }

  /** Fails if health issues are not printed, or if a warning is printed as a blocking issue. */
  @Test
  void healthIssuesOfNodesArePrintedBelowTheTable() {
    var node = new NodeInfo(new NodeId("node-1"), 1, "h:1", Set.of(), true, NodeState.UP);
    var reasons =
        List.of(HealthIssue.blocks("disk", "97 % full"), HealthIssue.warns("clock", "late"));
    var out = new StringWriter();
    StatusCommand.print(
        new Status("c", "node-1", "", List.of(new NodeLine(node, null, reasons))),
        new PrintWriter(out, true));

    assertThat(out.toString().lines().skip(3))
        .containsExactly("node-1 is not ready: disk: 97 % full", "node-1 warns: clock: late");
  }

  /** Fails if stuck tasks are not printed: they hold threads and memory until the node restarts. */
  @Test
  void statusShowsTheNumberOfStuckTasksOfANode() {
    assertThat(lastLine(0))
        .matches("node-1 +h:1 +up +50% +10/100 MB +3 +2 +42 +- +unknown +leads membership gpu");
    assertThat(lastLine(3)).endsWith("leads membership stuck tasks: 3 gpu");
  }

  private static String firstLine(int expectedWorkers) {
    List<NodeLine> nodes =
        List.of(
            line("a", true, NodeState.UP),
            line("b", true, NodeState.UP),
            line("c", true, NodeState.SUSPECTED),
            line("client", false, NodeState.UP));
    var out = new StringWriter();
    StatusCommand.print(new Status("c", "a", "", nodes, expectedWorkers), new PrintWriter(out));
    return out.toString().lines().toList().getFirst();
  }

  private static NodeLine line(String name, boolean worker, NodeState state) {
    return new NodeLine(
        new NodeInfo(new NodeId(name), 1, "h:1", Set.of(), worker, state), null, List.of());
  }

  @Test
  void statusCountsWorkersThatAreUpAgainstTheKnownOrConfiguredOnes() {
    assertThat(firstLine(0)).isEqualTo("cluster c, seen from a: 2 of 3 workers");
    assertThat(firstLine(5)).endsWith(": 2 of 5 workers");
  }
}
