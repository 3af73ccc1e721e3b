package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class ActorRestartsTest {
  private static final PeerId WORKER = new PeerId(new NodeId("a"), 1);
  private static final ActorAddress LOST =
      new ActorAddress(
          new UUID(1, 2),
          "Index",
          false,
          WORKER,
          3,
          Duration.ofSeconds(20),
          7,
          new ActorAddress.Program(7, 0, false));

  private final List<Long> runMillis = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private long millis;

  /** Makes an attempt every 250 ms, until one has a result or throws. */
  private ActorAddress restart(IntFunction<ActorAddress> factory) {
    var restarts =
        new ActorRestarts(
            left -> {
              runMillis.add(millis);
              return factory.apply(left);
            },
            (_, reason) -> warnings.add(reason),
            () -> TimeUnit.MILLISECONDS.toNanos(millis));
    Optional<ActorAddress> next = restarts.attempt(LOST);
    while (next.isEmpty()) {
      millis += 250;
      next = restarts.attempt(LOST);
    }
    return next.get();
  }

  @Test
  void failingFactoryRunsAgainAfterGrowingPausesAndUsesOneRestart() {
    ActorAddress next =
        restart(left -> {
          if (millis < 15_000) {
            throw new RuntimeFailure.Invalid("the database is down");
          }
          return LOST.movedTo(WORKER, left);
        });

    assertThat(next.restarts()).isEqualTo(2);
    assertThat(runMillis).containsExactly(0L, 250L, 750L, 1_750L, 3_750L, 7_750L, 12_750L, 17_750L);
    assertThat(warnings).containsExactly("the database is down");
  }

  @Test
  void restartEndsAtTheTimeoutWithTheLastFailure() {
    assertThatThrownBy(() ->
            restart(_ -> {
              throw new RuntimeFailure.Invalid("failed at " + millis);
            }))
        .hasMessage("failed at 20000");
  }

  @Test
  void eachWorkerThatIsLostWithTheFactoryUsesARestart() {
    assertThatThrownBy(() ->
            restart(left -> {
              throw new RuntimeFailure.Indeterminate("lost with %s left".formatted(left));
            }))
        .hasMessage("lost with 0 left");
    assertThat(runMillis).hasSize(3);
  }
}
