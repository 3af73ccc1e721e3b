package io.cusinart.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.submission.faults.WorkerFailures;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The status of 24 workers and a client. */
final class NodeTableTest {

  private static final String CLIENT = "client-with-a-rather-long-name";

  private final NodeTable table =
      new NodeTable(
          new Status("c", "node-1", "", lines()),
          new FailureList(List.of(new WorkerFailures("node-24", 17, List.of()))));

  private static List<NodeLine> lines() {
    var client = new NodeInfo(new NodeId(CLIENT), 99, "h:99", Set.of(), false, NodeState.UP);
    return Stream.concat(
            Stream.of(new NodeLine(client, null, List.of())),
            IntStream.rangeClosed(1, 24).mapToObj(NodeTableTest::worker))
        .sorted(Comparator.comparing(line -> line.node().id()))
        .toList();
  }

  private static NodeLine worker(int n) {
    return new NodeLine(
        new NodeInfo(new NodeId("node-" + n), n, "h:" + n, Set.of(), true, NodeState.UP),
        new LoadReport(
            n, 2, n / 24.0, (n * 500L) << 20, 14_000L << 20, n, 2, 0, n * 999L, 0, 0, null),
        List.of(n == 20 ? HealthIssue.blocks("disk", "full") : HealthIssue.warns("disk", "d" + n)));
  }

  @Test
  void workersAreInTheOrderOfTheirNumbersAndClientsLast() {
    assertThat(table.rows().stream().map(row -> row.split(" ", -1)[0]))
        .hasSize(26)
        .containsSequence("NODE", "node-1", "node-2")
        .containsSequence("node-9", "node-10")
        .endsWith("node-24", CLIENT);
  }

  @Test
  void columnsAreAlignedWhateverTheirContent() {
    List<String> rows = table.rows();
    int endOfHeap = rows.getFirst().indexOf("HEAP") + "HEAP".length();

    assertThat(rows.subList(1, 25))
        .allSatisfy(row -> assertThat(row.substring(0, endOfHeap)).endsWith("/14000 MB"));
    assertThat(rows.get(24))
        .matches("node-24 +h:24 +up +100% +12000/14000 MB +24 +2 +23976 +17 +unknown");
  }

  @Test
  void versionIsUnknownUnlessTheNodeHasAnnouncedOne() {
    var announced = new NodeLine(worker(1).node(), null, List.of(), "1.2.3+0a1b2c3d");
    var status = new Status("c", "node-1", "", List.of(announced, worker(2)));

    assertThat(new NodeTable(status, FailureList.UNKNOWN).rows())
        .map(row -> row.substring(row.lastIndexOf(' ') + 1))
        .containsExactly("VERSION", "1.2.3+0a1b2c3d", "unknown");
  }

  @Test
  void issueOfManyNodesDoesNotHideAnother() {
    List<String> issues = table.issues();

    assertThat(issues)
        .hasSize(5)
        .startsWith("node-1 warns: disk: d1")
        .contains("node-20 is not ready: disk: full");
    assertThat(issues.getLast())
        .startsWith("each of node-4, node-5, ")
        .endsWith(", node-24 also warns: disk; --json has the details");
  }
}
