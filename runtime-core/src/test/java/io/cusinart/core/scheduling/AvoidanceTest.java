package io.cusinart.core.scheduling;

import static io.cusinart.core.scheduling.ManualSubmitter.LANE;
import static io.cusinart.core.scheduling.ManualSubmitter.NAME;
import static io.cusinart.core.scheduling.ManualSubmitter.demand;
import static io.cusinart.core.scheduling.ManualSubmitter.request;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import io.cusinart.core.internal.placement.AvoidedNode;
import io.cusinart.core.internal.placement.ComputationHealth;
import io.cusinart.core.scheduling.LateBinding.Demand;
import io.cusinart.core.scheduling.LateBinding.Position;
import io.cusinart.core.scheduling.ManualSubmitter.Sent;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the placement of a computation that fails on some workers, in simulated time. */
final class AvoidanceTest {
  private static final Demand TASK = demand(request(0, Target.anywhere()));

  private ManualSubmitter submitter = new ManualSubmitter(4);

  private void failOn(long worker, int times) {
    for (int i = 0; i < times; i++) {
      submitter.failures.failed(NAME, worker, ++submitter.now, "IOException");
    }
  }

  private ComputationHealth health() {
    return requireNonNull(submitter.failures.of(NAME));
  }

  /** Makes calls one after the other, and returns how many have failed. */
  private int call(int count, long gapMillis, LongPredicate fails) {
    int failed = 0;
    for (int i = 0; i < count; i++) {
      submitter.pass(gapMillis);
      Sent sent = submitter.send(TASK).orElseThrow();
      sent.reservation().release();
      if (fails.test(sent.worker())) {
        failOn(sent.worker(), 1);
        failed++;
      } else {
        submitter.failures.succeeded(NAME, sent.worker(), sent.nanos());
      }
    }
    return failed;
  }

  @Test
  void tasksWaitForHealthyWorkersWhileOtherComputationsUseTheFailingOne() {
    failOn(1, 3);

    assertThat(
            submitter.send(TASK).orElseThrow().chosen().placement().candidates().getFirst().veto())
        .contains("is avoided, because 3 tasks in a row failed with IOException");
    assertThat(submitter.fill(TASK)).hasSize(5).doesNotContain(1L);
    assertThat(submitter.fill(demand(Views.task(100)))).containsExactly(1L, 1L);
  }

  @Test
  void shortTasksQueueOnlyOnWorkersThatHaveCompletedOne() {
    for (int i = 0; i < 10; i++) {
      completeShortTask(1);
    }
    var workers = submitter.fill(TASK);
    assertThat(workers).filteredOn(worker -> worker == 1).hasSizeGreaterThan(100);
    assertThat(workers)
        .filteredOn(worker -> worker != 1)
        .containsExactlyInAnyOrder(2L, 2L, 3L, 3L, 4L, 4L);

    submitter = new ManualSubmitter(2);
    for (int i = 0; i < 10; i++) {
      completeShortTask(1);
    }
    completeShortTask(2);
    assertThat(submitter.fill(TASK)).filteredOn(worker -> worker == 2).hasSizeGreaterThan(100);
  }

  @Test
  void successesAreForgottenWithTheirWorkerOrAfterManyOtherComputations() {
    completeShortTask(1);
    completeShortTask(2);

    submitter.failures.forget(1);
    assertThat(submitter.failures.hasSucceeded(NAME, 1)).isFalse();
    assertThat(submitter.failures.hasSucceeded(NAME, 2)).isTrue();

    IntStream.range(0, 1_024).forEach(i -> submitter.failures.succeeded("other" + i, 2, 0));
    assertThat(submitter.failures.hasSucceeded(NAME, 2)).isFalse();
    assertThat(submitter.failures.hasSucceeded("other1023", 2)).isTrue();
  }

  private void completeShortTask(long worker) {
    submitter.costs.observe(NAME, 0, ComputationCost.UNKNOWN, worker, 50_000);
    submitter.failures.succeeded(NAME, worker, ++submitter.now);
  }

  @Test
  void anExplanationNamesAnAvoidedWorkerOutsideTheSample() {
    submitter = new ManualSubmitter(100);
    failOn(1, 3);
    assertThat(
            submitter.send(TASK).orElseThrow().chosen().placement().candidates().getFirst().veto())
        .isPresent();
  }

  @Test
  void fewCallsFailWhateverTheirRate() {
    assertThat(call(120, 100, worker -> worker == 1)).isBetween(3, 8);
    assertThat(call(120, 60_000, worker -> worker == 1)).isBetween(1, 2);
  }

  @Test
  void aWorkerReturnsWithinTenSecondsAfterAFaultOfAnHour() {
    call(36_000, 100, worker -> worker == 1);
    assertThat(submitter.failures.avoided())
        .extracting(AvoidedNode::incarnation)
        .containsExactly(1L);

    call(101, 100, _ -> false);

    assertThat(submitter.failures.avoided()).isEmpty();
    assertThat(submitter.fill(TASK)).hasSize(8);
  }

  @Test
  void anIdleSubmitterStopsNamingAWorker() {
    call(120, 100, worker -> worker == 1);
    submitter.pass(31_000);
    assertThat(submitter.failures.avoided()).isEmpty();
  }

  @Test
  void noWorkerIsAvoidedIfAllFail() {
    call(100, 100, _ -> true);

    assertThat(submitter.failures.avoided()).isEmpty();
    assertThat(submitter.fill(TASK)).hasSize(8);
  }

  @Test
  void aBrokenWorkerStaysAvoidedDuringARunOfBadInputs() {
    call(120, 100, worker -> worker == 1);
    call(30, 0, _ -> true);
    assertThat(submitter.fill(TASK)).hasSize(6).doesNotContain(1L);
  }

  @Test
  void badInputsDoNotWaitLongForWorkersThatAreBusyWithOtherWork() {
    IntStream.rangeClosed(2, 4)
        .forEach(i ->
            submitter.fill(demand(Views.request(ComputationCost.UNKNOWN, Target.node("w" + i)))));
    failOn(1, 3);
    assertThat(submitter.send(TASK)).isEmpty();

    submitter.pass(6_000);

    assertThat(call(100, 0, _ -> true)).isEqualTo(100);
  }

  @Test
  void tasksKeepWaitingForWorkersThatRunLongTasksOfTheComputation() {
    failOn(1, 3);
    submitter.fill(TASK);
    submitter.pass(600_000);
    health().running(2, 0, false, submitter.now);

    assertThat(submitter.fill(TASK)).as("one probe").containsExactly(1L);
  }

  @Test
  void theEndOfARunOfBadInputsCutsTheBackoffShort() {
    failOn(1, 3);
    submitter.fill(TASK);
    submitter.pass(300);
    assertThat(call(1, 0, _ -> true)).isOne();
    submitter.failures.succeeded(NAME, 2, ++submitter.now);

    assertThat(submitter.fill(TASK)).containsExactly(1L);
  }

  @Test
  void aLongProbeClearsItsWorkerBeforeItEnds() {
    failOn(1, 3);
    long sent = ++submitter.now;
    submitter.pass(300);
    health().running(1, sent, false, submitter.now);

    assertThat(submitter.fill(TASK)).hasSize(8);
  }

  @Test
  void aTaskThatStartedBeforeTheFaultDoesNotClearItsWorker() {
    failOn(1, 3);
    submitter.failures.succeeded(NAME, 1, 0);
    assertThat(submitter.fill(TASK)).doesNotContain(1L);
  }

  @Test
  void badInputsOnOneWorkerExcuseOnlyTheOthers() {
    failOn(1, 4);
    submitter.failures.succeeded(NAME, 1, ++submitter.now);
    failOn(1, 4);
    failOn(2, 4);
    assertThat(submitter.fill(TASK)).contains(2L).doesNotContain(1L);
  }

  @Test
  void retriesAndHedgesFindTheOnlyHealthyWorkerOfMany() {
    submitter = new ManualSubmitter(100);
    IntStream.range(1, 100).forEach(worker -> failOn(worker, 1));
    TaskRequest retry = request(0, Target.anywhere(), 1L);

    assertThat(submitter.fill(demand(retry))).containsExactly(100L, 100L);
    assertThat(submitter.hedge(retry)).isEqualTo(100);
  }

  @Test
  void aTargetIsBindingButTheLocationOfDataIsNot() {
    failOn(1, 3);
    var delay = new LateBinding.Delay(1 << 30, 0, 0);
    var local =
        new Demand(TASK.request(), LANE, Position.ALONE, false, Set.of(new NodeId("w1")), delay);

    assertThat(submitter.fill(local)).hasSize(6).doesNotContain(1L);
    assertThat(submitter.fill(demand(request(0, Target.node("w1"))))).containsExactly(1L, 1L);
  }

  @Test
  void aJobOfBatchesProbesWithASingleInput() {
    failOn(1, 3);
    submitter.pass(300);
    var batch =
        new TaskRequest(
            NAME,
            0,
            0,
            ComputationCost.UNKNOWN,
            Target.anywhere(),
            Optional.empty(),
            TASK.request().excluded(),
            1_024);

    assertThat(submitter.fill(demand(batch))).doesNotContain(1L);
    assertThat(health().claimSingleTask(submitter.now)).isTrue();
    assertThat(health().claimSingleTask(submitter.now)).isFalse();
    assertThat(submitter.fill(TASK)).containsExactly(1L);
  }

  @Test
  void theOldestOfTooManyComputationsIsForgotten() {
    IntStream.rangeClosed(0, 1_024)
        .forEach(i -> submitter.failures.failed("c" + i, 1, ++submitter.now, "IOException"));

    assertThat(submitter.failures.of("c0")).isNull();
    assertThat(submitter.failures.of("c1")).isNotNull();
  }
}
