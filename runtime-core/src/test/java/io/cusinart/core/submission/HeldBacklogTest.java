package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.core.protocol.Request;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HeldBacklogTest extends SubmitterFixture {

  private static NodeInfo labelled(long incarnation, String label) {
    return new NodeInfo(
        new NodeId("w" + incarnation),
        incarnation,
        "127.0.0.1:1",
        Set.of(label),
        true,
        NodeState.UP);
  }

  @Test
  void tasksForALabelCountOnlyOnTheWorkersThatCarryIt() {
    workers(A, B);
    var _ = views.updateNodes(List.of(labelled(A, "plain"), labelled(B, "gpu")));
    Options onGpu = Options.DEFAULT.withTarget(Target.label("gpu"));
    IntStream.range(0, 8).forEach(_ -> submit(ComputationCost.HEAVY, onGpu));
    sweepAfter(Duration.ZERO);

    assertThat(requests(Request.Backlog.class))
        .hasSize(2)
        .allSatisfy(each ->
            assertThat(each.nanos())
                .isEqualTo(each.key().incarnation() == B ? 70_000_000_000L : 0));
  }
}
