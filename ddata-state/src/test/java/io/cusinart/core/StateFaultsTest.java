package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.state.ReplicatedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests replicated state when nodes are removed, rejoin or end. */
@Tag("cluster")
@Timeout(120)
final class StateFaultsTest {

  private static final Duration LONG = Duration.ofSeconds(40);
  private static final Consistency MAJORITY = Consistency.majority(Duration.ofSeconds(3));

  private LocalCluster cluster;
  private final List<ReplicatedState> states = new ArrayList<>();

  @BeforeEach
  void start() {
    cluster = Cusinart.local(3);
    cluster.nodes().forEach(node -> states.add(ReplicatedState.start(node)));
  }

  @AfterEach
  void stop() {
    states.forEach(ReplicatedState::close);
    cluster.close();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private long count(ReplicatedState state) {
    return join(state.pnCounter("visits").get());
  }

  /** Turns red when the replica ends with the actor system of the node. */
  @Test
  void writesOfARemovedNodeReachTheOthersAfterItRejoins() {
    Cusinart removed = cluster.nodes().getLast();
    long before = removed.self().incarnation();
    ReplicatedState state = states.getLast();
    join(state.pnCounter("visits").increment(1));

    removed.running().down();
    long written = 1;
    while (removed.self().incarnation() == before) {
      join(state.pnCounter("visits").increment(1));
      written++;
      Thread.onSpinWait();
    }
    join(state.pnCounter("visits").increment(1));

    long all = written + 1;
    for (ReplicatedState each : states) {
      await().atMost(LONG).until(() -> count(each) == all);
    }
  }

  /** Turns red with Pekko's own majority, which counts only the remaining members. */
  @Test
  void lastOfThreeWorkersHasNoMajority() {
    cluster.nodes().get(1).running().terminate();
    cluster.nodes().get(2).running().terminate();
    ReplicatedState left = states.getFirst();

    // A stopping node may still confirm writes that it has received.
    await().atMost(LONG).until(() -> outcome(left) instanceof RuntimeFailure.Unavailable);
    long known = count(left);

    assertThat(failure(left)).hasMessageContaining("nothing was changed");
    assertThat(count(left)).isEqualTo(known);
    assertThat(join(left.pnCounter("visits").increment(1))).isEqualTo(known + 1);
  }

  /** Returns the failure of a write that needs a majority. */
  private static Throwable failure(ReplicatedState state) {
    Object outcome = outcome(state);
    assertThat(outcome).as("one of three alone").isInstanceOf(Throwable.class);
    return (Throwable) outcome;
  }

  /** Increments with a majority; returns the count or the failure. */
  private static Object outcome(ReplicatedState state) {
    try {
      return join(state.pnCounter("visits").at(MAJORITY).increment(1));
    } catch (CompletionException failed) {
      return Objects.requireNonNull(failed.getCause());
    }
  }
}
