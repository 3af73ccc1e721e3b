package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.state.replica.StateSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the end of a node's state, and changes made shortly before it. */
@Tag("cluster")
@Timeout(60)
@Tag("slow")
final class ClosedStateTest {

  private static void assertRejected(CompletionStage<?> call) {
    assertThat(call.toCompletableFuture())
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableThat()
        .withCauseInstanceOf(RuntimeFailure.Unavailable.class)
        .withMessageContaining("is closed; nothing was changed");
  }

  /** Turns red when a node confirms changes after it has left its cluster for good. */
  @Test
  void closedStateRejectsReadsAndWrites() {
    var cluster = Cusinart.local(2);
    List<ReplicatedState> states = cluster.nodes().stream().map(ReplicatedState::start).toList();
    states.forEach(each -> each.pnCounter("visits").increment().toCompletableFuture().join());
    states.getFirst().close();
    assertRejected(states.getFirst().pnCounter("visits").increment());

    cluster.close();

    assertRejected(states.getLast().pnCounter("visits").increment());
    assertRejected(states.getLast().pnCounter("visits").get());
    states.getLast().close();
  }

  /** Turns red when the latest changes are lost if a program closes the node but not its state. */
  @Test
  void closingANodeHandsItsLatestChangesToTheOthers() {
    try (var cluster = Cusinart.local(2);
        var state = ReplicatedState.start(cluster.nodes().getFirst())) {
      var leaving = ReplicatedState.start(cluster.nodes().getLast());
      for (int i = 0; i < 100; i++) {
        leaving.pnCounter("last-" + i).increment().toCompletableFuture().join();
      }

      cluster.nodes().getLast().close();

      for (int i = 0; i < 100; i++) {
        assertThat(state.pnCounter("last-" + i).get().toCompletableFuture().join()).isOne();
      }
    }
  }

  /**
   * Turns red when changes are left to the replicator, which sends them only five times per gossip
   * interval.
   */
  @Test
  void changesArriveSoonEvenWithALongGossipInterval() {
    StateSettings usual = StateSettings.defaults();
    var rare =
        new StateSettings(
            Duration.ofMinutes(1), usual.maxClockSkew(), usual.history(), usual.store());
    try (var cluster = Cusinart.local(2);
        var one = ReplicatedState.start(cluster.nodes().getFirst(), rare);
        var other = ReplicatedState.start(cluster.nodes().getLast(), rare)) {
      one.pnCounter("visits").increment().toCompletableFuture().join();
      await().until(() -> other.pnCounter("visits").get().toCompletableFuture().join() == 1);
      other.pnCounter("visits").increment().toCompletableFuture().join();
      await().until(() -> one.pnCounter("visits").get().toCompletableFuture().join() == 2);
    }
  }
}
