package io.cusinart.cli.demo;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import io.cusinart.process.ProcessFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counting the outcomes of a demo, without a cluster. */
@Timeout(20)
final class DemoTallyTest {

  private static final Receipt RECEIPT =
      new Receipt(new TaskId(1, 1), List.of(), Duration.ofMillis(1));

  private enum UnlimitedSubscription implements Flow.Subscription {
    INSTANCE;

    @Override
    public void request(long n) {}

    @Override
    public void cancel() {}
  }

  /** Fails if the action's exception leaves onNext: nothing would end the wait then. */
  @Test
  void exceptionOfTheActionAtHalfIsThrownToTheWaitingThread() {
    var tally = new DemoTally(2, 2, _ -> {});
    tally.onHalfCompleted(() -> {
      throw new ProcessFailure("made to throw");
    });
    tally.onSubscribe(UnlimitedSubscription.INSTANCE);

    tally.onNext(new Outcome.Completed<>(3L, RECEIPT));

    assertThatThrownBy(tally::await).isInstanceOf(ProcessFailure.class).hasMessage("made to throw");
  }
}
