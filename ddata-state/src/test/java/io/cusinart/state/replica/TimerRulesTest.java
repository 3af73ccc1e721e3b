package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each rule by which the exchange of changes shares its timers, and ends them. */
final class TimerRulesTest extends LargeStateFixture {
  private final ChangeExchange exchange = replicas.lifecycle(0).exchange().orElseThrow();

  TimerRulesTest(@TempDir Path folder) {
    super(folder);
  }

  private long scheduledWithin(long millis) {
    return replicas.countScheduled(() -> pass(millis));
  }

  private void incrementCounter(int number) {
    increment(0, new Replica.Location("name" + number, false));
  }

  @Test
  void timersEndOnceAllChangesAreStable() {
    increment(0, IN_MEMORY);
    pass(1_000);

    assertThat(scheduledWithin(2_000)).isZero();
  }

  @Test
  void changesOfOneBatchShareATimer() {
    long scheduled =
        replicas.countScheduled(() -> IntStream.range(0, 20).forEach(this::incrementCounter));

    assertThat(scheduled).isOne();
  }

  @Test
  void batchesThatAWorkerDoesNotConfirmShareATimer() {
    ignore(each -> each.to() == 2);
    for (int i = 0; i < 10; i++) {
      incrementCounter(i);
      pass(100);
    }
    pass(100);

    assertThat(scheduledWithin(1_000)).as("attempts to announce the stable number").isEqualTo(2);
  }

  @Test
  void catchUpThatHasEndedIsNoLongerWatched() {
    CompletionStage<Boolean> arrived = exchange.catchUp(-1, 1);
    pass(100);
    assertThat(arrived).isCompletedWithValue(false);

    assertThat(scheduledWithin(2_000)).isZero();
  }

  @Test
  void closedExchangeSetsNoTimer() {
    increment(0, IN_MEMORY);
    pass(100);
    exchange.close();

    long scheduled =
        replicas.countScheduled(() -> {
          increment(0, IN_MEMORY);
          exchange.compareAtIntervals(Duration.ofSeconds(1));
          pass(2_000);
        });

    assertThat(scheduled).isZero();
  }
}
