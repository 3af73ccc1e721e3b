package io.cusinart.core.submission.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SuspicionDeadlineTest {
  private static final long TIMEOUT = SuspicionDeadline.TIMEOUT.toNanos();

  @Test
  void onlyAWorkerThatTheClusterWillNotRemoveIsGivenUp() {
    var nodes = new NodeManager();
    for (long each = 1; each <= 2; each++) {
      nodes.register(
          new NodeInfo(new NodeId("n" + each), each, "h:1", Set.of(), true, NodeState.UP), "");
      nodes.suspect(each, Suspicion.UNHEALTHY);
    }
    nodes.suspect(2, Suspicion.UNREACHABLE);
    var deadline = new SuspicionDeadline();

    assertThat(deadline.update(nodes, 0)).isEmpty();
    assertThat(deadline.update(nodes, TIMEOUT - 1)).isEmpty();
    assertThat(deadline.update(nodes, TIMEOUT)).containsExactly(1L);
    assertThat(deadline.update(nodes, TIMEOUT + 1)).isEmpty();
  }

  @Test
  void workerThatADebuggerMayHaveSuspendedIsNotGivenUp() {
    var nodes = new NodeManager();
    nodes.register(
        new NodeInfo(new NodeId("n"), 1, "h:1", Set.of(), true, NodeState.UP),
        "",
        Set.of("cusinart-debugged-" + ProcessHandle.current().pid()));
    nodes.suspect(1, Suspicion.UNHEALTHY);
    var deadline = new SuspicionDeadline();

    assertThat(deadline.update(nodes, 0)).isEmpty();
    assertThat(deadline.update(nodes, TIMEOUT)).isEmpty();
  }

  @Test
  void overloadedNodeWaitsLonger() {
    var nodes = new NodeManager();
    nodes.register(new NodeInfo(new NodeId("n"), 1, "h:1", Set.of(), true, NodeState.UP), "");
    nodes.suspect(1, Suspicion.UNHEALTHY);
    nodes.setSlowdown(3);
    var deadline = new SuspicionDeadline();

    assertThat(deadline.update(nodes, 0)).isEmpty();
    assertThat(deadline.update(nodes, 3 * TIMEOUT - 1)).isEmpty();
    assertThat(deadline.update(nodes, 3 * TIMEOUT)).containsExactly(1L);
  }
}
