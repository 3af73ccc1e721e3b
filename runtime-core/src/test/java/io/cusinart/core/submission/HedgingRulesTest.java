package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.MILLI;
import static io.cusinart.core.submission.SteppedSubmitter.NAME;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Target;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule by which an attempt gets a hedge, or does not. */
final class HedgingRulesTest extends SweepFixture {

  private void sendAndAddWorker() {
    send(PLAIN.withHedging());
    submitter.workers(1, 2);
  }

  private long hedgesAfter(long millis) {
    sweepAfter(millis);
    return submitter.tasks.hedges();
  }

  @Test
  void taskWithoutAnyRunTimeIsNeverHedged() {
    sendAndAddWorker();
    assertThat(hedgesAfter(40_000)).isZero();
  }

  @Test
  void attemptThatWasSentBeforeAnyMeasurementIsHedgedAfterThreeRunTimes() {
    sendAndAddWorker();
    measure(2_000);
    assertThat(hedgesAfter(5_000)).isZero();
    assertThat(hedgesAfter(2_000)).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void taskWithoutHedgingIsNotOverdueAfterThreeRunTimes(boolean measuredFirst) {
    if (measuredFirst) {
      measure(1_000);
    }
    send(PLAIN);
    measure(1_000);
    sweepAfter(5_000);
    assertThat(submitter.failures.of(NAME)).isNull();
  }

  @Test
  void overdueTaskWithoutHedgingIsNotDueForAHedge() {
    measure(100);
    PendingTask entry = send(PLAIN).entry();
    sweepAfter(2_000);

    assertThat(submitter.failures.of(NAME)).isNotNull();
    assertThat(entry.timers.isLate(submitter.tick())).isFalse();
  }

  @Test
  void taskWhoseThreeRunTimesOverflowIsNeverHedged() {
    for (int i = 0; i < 50; i++) {
      submitter.costs.observe("other", 1, cost, 1, 900 * MILLI);
      submitter.costs.observe("other", 1, cost, 2, 10 * MILLI);
    }
    sendAndAddWorker();
    measure(Long.MAX_VALUE / 2 / MILLI);

    assertThat(hedgesAfter(40_000)).isZero();
  }

  @Test
  void budgetOfZeroForbidsEvenTheHedgeOfAStalledAttempt() {
    submitter.tasks.hedgeBudget(0);
    measure(100);
    sendAndAddWorker();
    assertThat(hedgesAfter(40_000)).isZero();
  }

  /** Takes the tokens that would be there after this time, and sweeps then. */
  private long hedgesWithoutBudgetAfter(long millis) {
    submitter.pass(millis);
    IntStream.range(0, 100).forEach(_ -> submitter.tasks.parts.hedges.withdraw(submitter.tick()));
    return hedgesAfter(0);
  }

  @Test
  void stalledAttemptIsHedgedAlthoughTheBudgetIsUsedUp() {
    measure(100);
    sendAndAddWorker();
    assertThat(hedgesWithoutBudgetAfter(29_000)).isZero();
    assertThat(hedgesWithoutBudgetAfter(1_000)).isOne();
  }

  @Test
  void attemptOnAnOutlierIsHedgedAlthoughTheBudgetIsUsedUp() {
    submitter.tasks.hedgeBudget(0.1);
    measure(100);
    sendAndAddWorker();
    IntStream.range(0, 3).forEach(_ -> submitter.failures.overdue(NAME, 1, submitter.tick()));
    submitter.failures.succeeded(NAME, 2, submitter.tick());
    assertThat(hedgesWithoutBudgetAfter(1_000)).isOne();
  }

  @Test
  void newTasksRefillTheBudget() {
    submitter.tasks.hedgeBudget(1);
    measure(100);
    sendAndAddWorker();
    assertThat(hedgesWithoutBudgetAfter(1_000)).isZero();
    send(PLAIN.withHedging());
    assertThat(hedgesAfter(0)).isOne();
  }

  @Test
  void budgetOfZeroInTheSettingsDisablesHedges() {
    assertThat(new HedgingPolicy(submitter.costs, new WaitTimes(), 0, 0).isEnabled()).isFalse();
  }

  @Test
  void hedgeOfABlockingTaskAllowsForItsTransferButNotForOtherTasks() {
    cost = cost.asBlocking();
    measure(100);
    for (int i = 0; i < 40; i++) {
      requireNonNull(send(PLAIN).entry().charges.only())
          .reservation()
          .observeTransit(100 * MILLI, 0);
    }
    sendAndAddWorker();

    assertThat(hedgesAfter(550)).isZero();
    assertThat(hedgesAfter(70)).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowProcessorsProlongOnlyTasksThatCompute(boolean blocking) {
    for (int i = 0; i < 50; i++) {
      submitter.costs.observe("other", 1, cost, 1, 90 * MILLI);
      submitter.costs.observe("other", 1, cost, 2, 10 * MILLI);
    }
    cost = blocking ? cost.asBlocking() : cost;
    measure(2_000);
    PendingTask entry = send(PLAIN).entry();

    assertThat(
            submitter.tasks.parts.hedges.expectedNanos(
                entry.task, requireNonNull(entry.charges.only())))
        .isBetween(1_800 * MILLI, 2_200 * MILLI);
  }

  @Test
  void hedgeDoesNotAllowForTheLatencyOfAnotherWorker() {
    cost = cost.asBlocking();
    measure(100);
    submitter.workers(1, 2);
    for (int i = 0; i < 8; i++) {
      PendingTask distant = send(PLAIN.withTarget(Target.node("w2"))).entry();
      requireNonNull(distant.charges.only()).reservation().observeTransit(50 * MILLI, 0);
    }
    assertThat(send(PLAIN.withHedging()).worker()).isOne();

    assertThat(hedgesAfter(330)).isOne();
  }

  @Test
  void hedgeOfATaskThatComputesAllowsForItsWaitInTheQueue() {
    measure(5);
    submitter.failures.succeeded(NAME, 1, submitter.tick());
    IntStream.range(0, 6).forEach(_ -> send(PLAIN));
    sendAndAddWorker();

    assertThat(hedgesAfter(25)).isZero();
    assertThat(hedgesAfter(60)).isOne();
  }
}
