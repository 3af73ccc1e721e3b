package io.cusinart.state.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when the formats of this version of state may be written. */
@Tag("cluster")
final class UpgradeGateTest {
  private static final NodeInfo NEW = worker("a", 1);
  private static final NodeInfo OLD = worker("b", -1);

  private final OldWorkers old = new OldWorkers();
  private long nowNanos;

  /** Creates a worker, which is upgraded if its incarnation is positive. */
  private static NodeInfo worker(String name, long incarnation) {
    return new NodeInfo(new NodeId(name), incarnation, "host:1", Set.of(), true, NodeState.UP);
  }

  private boolean isOpenWith(int size, NodeInfo... nodes) {
    old.update(
        new MembershipView(PeerId.of(NEW), true, List.of(nodes), size), each -> each > 0, nowNanos);
    return old.isEmpty();
  }

  @Test
  void removedOldWorkerKeepsTheGateClosedWhileItMayReturn() {
    assertThat(isOpenWith(0, NEW)).isTrue();
    assertThat(isOpenWith(0, NEW, OLD)).isFalse();
    assertThat(isOpenWith(0, NEW)).isFalse();
    nowNanos += OldWorkers.RETURN_TIME.toNanos();
    assertThat(isOpenWith(0, NEW)).isTrue();
  }

  @Test
  void gateOpensWhenTheOldWorkerHasLeftOrWasReplaced() {
    assertThat(isOpenWith(0, NEW, OLD.withState(NodeState.DRAINING))).isFalse();
    assertThat(isOpenWith(0, NEW)).isTrue();
    assertThat(isOpenWith(0, NEW, OLD)).isFalse();
    assertThat(isOpenWith(0, NEW, worker("b", 2))).isTrue();
    assertThat(isOpenWith(2, NEW, OLD)).isFalse();
    assertThat(isOpenWith(2, NEW, worker("c", 3))).isTrue();
  }

  @Test
  void gateOfANewClusterIsOpenOnWorkersAndClients() {
    NodeSettings settings = NodeSettings.defaults().withPort(0);
    try (Cusinart worker = Cusinart.start(settings);
        Cusinart client =
            Cusinart.connect(
                settings.withName("client").withSeeds(List.of(worker.self().address())))) {
      assertThat(UpgradeGate.of(worker.services()).isOpen()).isTrue();
      assertThat(UpgradeGate.of(client.services()).isOpen()).isTrue();
    }
  }
}
