package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Scheduler;
import io.cusinart.state.internal.SystemScheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests calls that arrive while a node starts. */
final class StartGateTest {

  private static final Scheduler SCHEDULER = new SystemScheduler(InstantSource.system());
  private static final Duration LONG = Duration.ofSeconds(20);

  private final CompletableFuture<Void> known = new CompletableFuture<>();
  private final List<Integer> made = new CopyOnWriteArrayList<>();

  private CompletableFuture<Integer> call(StartGate gate, int number) {
    return gate.callWhenKnown(
            7,
            known,
            () -> {
              made.add(number);
              return CompletableFuture.completedStage(number);
            })
        .toCompletableFuture();
  }

  /** Turns red when each held call is made on its own thread. */
  @Test
  void heldCallsAreMadeInOrderOfArrival() {
    var gate = new StartGate(SCHEDULER, 1_000, LONG);
    List<Integer> numbers = IntStream.range(0, 1_000).boxed().toList();
    List<CompletableFuture<Integer>> calls =
        numbers.stream().map(each -> call(gate, each)).toList();
    assertThat(made).isEmpty();

    known.complete(null);

    assertThat(calls).allSatisfy(each -> assertThat(each).succeedsWithin(LONG));
    assertThat(made).isEqualTo(numbers);
  }

  @Test
  void callAboveTheLimitIsRejectedAndNeverMade() {
    var gate = new StartGate(SCHEDULER, 1, LONG);
    CompletableFuture<Integer> first = call(gate, 1);

    assertThat(call(gate, 2))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(RuntimeFailure.Unavailable.class)
        .withMessageContaining("still starting");
    known.complete(null);
    assertThat(first).succeedsWithin(LONG);
    assertThat(made).containsExactly(1);
  }

  /** Turns red when a call is made after it was reported as not made. */
  @Test
  void callHeldForTooLongIsRejectedAndNeverMade() {
    var gate = new StartGate(SCHEDULER, 10, Duration.ofMillis(10));

    assertThat(call(gate, 1))
        .failsWithin(LONG)
        .withThrowableThat()
        .withCauseInstanceOf(RuntimeFailure.Unavailable.class)
        .withMessageContaining("try again");
    assertThatThrownBy(() -> gate.await(7, known)).isInstanceOf(RuntimeFailure.Unavailable.class);
    known.complete(null);
    gate.awaitHeldCalls(LONG);
    gate.await(7, known);
    assertThat(call(gate, 2)).succeedsWithin(LONG);
    assertThat(made).containsExactly(2);
  }

  @Test
  void closedGateRejectsHeldAndNewCalls() {
    var gate = new StartGate(SCHEDULER, 10, LONG);
    CompletableFuture<Integer> held = call(gate, 1);

    gate.close(new RuntimeFailure.Unavailable("it is closed", Duration.ZERO));
    known.complete(null);

    assertThat(held).failsWithin(LONG).withThrowableThat().withMessageContaining("it is closed");
    assertThat(call(gate, 2)).isCompletedExceptionally();
    assertThat(made).isEmpty();
  }
}
