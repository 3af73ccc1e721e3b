package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.EntryKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests writes that wait for a majority while workers become unreachable. */
final class ClusterPropagatorTest {

  private static final Consistency MAJORITY = Consistency.majority(Duration.ofMinutes(1));

  private final Replica replica = new Replica(false, Optional.empty(), "a", InstantSource.system());
  private Quorum quorum = new Quorum(3, 3);

  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
  private final ClusterPropagator propagator =
      new ClusterPropagator(
          replica,
          _ -> {},
          (_, _, _, _) -> new CompletableFuture<>(),
          () -> quorum,
          new HashSet<>());

  private CompletableFuture<Boolean> increment() {
    return replica
        .update(
            new Replica.Location("visits", false),
            MAJORITY,
            Optional.empty(),
            builder -> {
              builder.increment(new EntryKey("visits", 2), 1);
              return true;
            },
            _ -> {})
        .toCompletableFuture();
  }

  /** Turns red when waiting writes run into their own timeout. */
  @Test
  void waitingWriteFailsAtOnceWhenTheMajorityIsLost() {
    replica.attachPropagator(propagator);
    List<CompletableFuture<Boolean>> inFlight = Stream.generate(this::increment).limit(1).toList();
    CompletableFuture<Boolean> waiting = increment();

    propagator.onMembershipChanged();
    assertThat(waiting).isNotDone();
    quorum = new Quorum(3, 1);
    propagator.onMembershipChanged();

    assertThat(waiting)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(RuntimeFailure.Indeterminate.class)
        .withMessageContaining("1 of 3 workers are available, 2 are required")
        .withMessageNotContaining("nothing was changed");
    assertThat(inFlight).noneMatch(CompletableFuture::isDone);
    assertThat(increment()).isCompletedExceptionally();
  }
}
