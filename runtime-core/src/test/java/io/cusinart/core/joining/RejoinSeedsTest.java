package io.cusinart.core.joining;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.settings.HostPort;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RejoinSeedsTest {

  private static final long LATER = RejoinSeeds.KEEP_LOST_NANOS + 1;

  private final RejoinSeeds members = new RejoinSeeds(at(1), List.of(), 0);

  private static HostPort at(int port) {
    return new HostPort("h", port);
  }

  private static NodeInfo node(int port, NodeState state, boolean worker) {
    return new NodeInfo(new NodeId("n" + port), port, "h:" + port, Set.of(), worker, state);
  }

  private static NodeInfo up(int port) {
    return node(port, NodeState.UP, true);
  }

  private List<HostPort> update(long nowNanos, NodeInfo... nodes) {
    return members.update(Arrays.asList(nodes), nowNanos);
  }

  @Test
  void rejoiningNodeAsksTheOtherWorkers() {
    assertThat(update(0, up(3), up(1), up(2), node(4, NodeState.UP, false)))
        .containsExactly(at(2), at(3));
  }

  /**
   * Turns red when lost nodes are forgotten immediately: if all are removed, each would be alone.
   */
  @Test
  void lostNodesAreAskedForAWhile() {
    update(0, up(2), node(3, NodeState.DOWN, true));

    assertThat(update(5, up(2))).containsExactly(at(2), at(3));
    assertThat(update(LATER, up(2))).containsExactly(at(2), at(3));
    assertThat(update(6 + LATER, up(2))).containsExactly(at(2));
  }

  @Test
  void nodesThatLeftOnPurposeAreNotAsked() {
    update(0, up(2), node(3, NodeState.DRAINING, true));

    assertThat(update(5, up(2))).containsExactly(at(2));
  }

  @Test
  void nodeThatReturnsNoLongerCountsAsLost() {
    update(0, up(2));
    update(5);

    assertThat(update(6, up(2))).containsExactly(at(2));
    assertThat(update(7, node(2, NodeState.DRAINING, true))).containsExactly(at(2));
    assertThat(update(8)).isEmpty();
  }

  @Test
  void rememberedNodesAreAskedUntilTheyExpire() {
    var returning = new RejoinSeeds(at(1), List.of(at(2), at(3)), 0);

    assertThat(returning.update(List.of(up(1)), 1)).containsExactly(at(2), at(3));
    assertThat(returning.update(List.of(up(1), up(3)), LATER)).containsExactly(at(3));
  }

  @Test
  void fittestOfTwoIncarnationsAtOneAddressCounts() {
    update(0, up(2), node(2, NodeState.DOWN, true));

    assertThat(update(1, node(2, NodeState.DRAINING, true), node(2, NodeState.DOWN, true)))
        .containsExactly(at(2));
    assertThat(update(2)).isEmpty();
  }
}
