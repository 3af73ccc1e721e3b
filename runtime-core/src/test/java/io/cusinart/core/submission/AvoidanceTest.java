package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.COST;
import static io.cusinart.core.submission.SteppedSubmitter.MILLI;
import static io.cusinart.core.submission.SteppedSubmitter.NAME;
import static io.cusinart.core.submission.SteppedSubmitter.TASK;
import static io.cusinart.core.submission.SteppedSubmitter.task;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.SteppedSubmitter.Sent;
import io.cusinart.core.submission.placement.AvoidedNode;
import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.scheduling.LateBinding;
import io.cusinart.core.submission.scheduling.LateBinding.Demand;
import io.cusinart.core.submission.scheduling.LateBinding.Position;
import io.cusinart.core.submission.scheduling.TaskRequest;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the placement of a computation that fails on some workers, in simulated time. */
final class AvoidanceTest {

  private SteppedSubmitter submitter = new SteppedSubmitter(4);

  private void failOn(long worker, int times) {
    for (int i = 0; i < times; i++) {
      submitter.failures.failed(NAME, worker, submitter.tick(), "IOException");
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
      var cause = new RuntimeFailure.ComputationFailed(new NodeId("w"), "IOException", "", "");
      boolean throwing = fails.test(sent.worker());
      submitter.reply(
          sent,
          throwing ? new AttemptResult.Failed(cause) : new AttemptResult.Returned(),
          100 * MILLI);
      failed += throwing ? 1 : 0;
    }
    return failed;
  }

  @Test
  void tasksWaitForHealthyWorkersWhileOtherComputationsUseTheFailingOne() {
    failOn(1, 3);

    assertThat(
            submitter
                .send(TASK)
                .orElseThrow()
                .entry()
                .explain()
                .placements()
                .getLast()
                .candidates()
                .getFirst()
                .veto())
        .contains("is avoided, because 3 tasks in a row failed with IOException");
    assertThat(submitter.fill(TASK)).hasSize(5).doesNotContain(1L);
    assertThat(submitter.fill(task("other", 0, Target.anywhere()))).containsExactly(1L, 1L);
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

    submitter = new SteppedSubmitter(2);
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
    submitter.costs.observe(NAME, 1, COST, worker, 50_000);
    submitter.failures.succeeded(NAME, worker, submitter.tick());
  }

  @Test
  void anExplanationNamesAnAvoidedWorkerOutsideTheSample() {
    submitter = new SteppedSubmitter(100);
    failOn(1, 3);
    assertThat(
            submitter
                .send(TASK)
                .orElseThrow()
                .entry()
                .explain()
                .placements()
                .getLast()
                .candidates()
                .getFirst()
                .veto())
        .isPresent();
  }

  @Test
  void fewCallsFailWhateverTheirRate() {
    assertThat(call(120, 100, worker -> worker == 1)).isBetween(3, 8);
    assertThat(call(120, 60_000, worker -> worker == 1)).isBetween(1, 2);
  }

  @Test
  void aWorkerReturnsWithinTenSecondsAfterAFaultOfAnHour() {
    call(720, 5_000, worker -> worker == 1);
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
        .forEach(i -> submitter.fill(task("other", 0, Target.node("w" + i))));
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
    health().running(2, 0, false, submitter.tick());

    assertThat(submitter.fill(TASK)).as("one probe").containsExactly(1L);
  }

  @Test
  void theEndOfARunOfBadInputsCutsTheBackoffShort() {
    failOn(1, 3);
    submitter.fill(TASK);
    submitter.pass(300);
    assertThat(call(1, 0, _ -> true)).isOne();
    submitter.failures.succeeded(NAME, 2, submitter.tick());

    assertThat(submitter.fill(TASK)).containsExactly(1L);
  }

  @Test
  void aLongProbeClearsItsWorkerBeforeItEnds() {
    failOn(1, 3);
    long sent = submitter.tick();
    submitter.pass(300);
    health().running(1, sent, false, submitter.tick());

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
    submitter.failures.succeeded(NAME, 1, submitter.tick());
    failOn(1, 4);
    failOn(2, 4);
    assertThat(submitter.fill(TASK)).contains(2L).doesNotContain(1L);
  }

  @Test
  void retriesAndHedgesFindTheOnlyHealthyWorkerOfMany() {
    submitter = new SteppedSubmitter(100);
    IntStream.range(1, 100).forEach(worker -> failOn(worker, 1));

    assertThat(submitter.fill(() -> lostOnFirstWorker(PendingTask.Start.NORMAL)))
        .containsExactly(100L, 100L);
    assertThat(submitter.send(lostOnFirstWorker(PendingTask.Start.IMMEDIATE)).map(Sent::worker))
        .as("placed like a hedge")
        .contains(100L);
  }

  private PendingTask lostOnFirstWorker(PendingTask.Start start) {
    PendingTask entry =
        submitter.create(TASK, new PendingTask.Terms(null, 0, Set.of(), null, start));
    entry.machine.attemptPlaced(new NodeId("w1"), 1);
    entry.machine.attemptMissing(1, 1);
    return entry;
  }

  @Test
  void aTargetIsBindingButTheLocationOfDataIsNot() {
    failOn(1, 3);
    var local =
        new PendingTask.Terms(null, 0, Set.of(new NodeId("w1")), null, PendingTask.Start.NORMAL);
    var delayed =
        new Demand(
            new TaskRequest(NAME, 0, 0, COST, Target.anywhere(), Set.of()),
            new WorkerWindows.Lane(false, 0, false),
            Position.ALONE,
            false,
            local.holders(),
            new LateBinding.Delay(1 << 30, 0, 0),
            null);
    AttemptPlacer placer = submitter.tasks.parts.placer;

    assertThat(
            placer.binding.place(
                submitter.scheduler, submitter.views.view(), delayed, placer.environment.random()))
        .as("a task with large data does not wait for its holder")
        .isPresent();
    assertThat(submitter.fill(() -> submitter.create(TASK, local))).hasSize(6).doesNotContain(1L);
    assertThat(submitter.fill(task(NAME, 0, Target.node("w1")))).containsExactly(1L, 1L);
  }

  private record IgnoredOutcomes() implements TaskBatch.Sink {
    @Override
    public void elementsEnded(
        TaskBatch.ElementResults results,
        TaskBatch.Receipts completed,
        TaskBatch.Receipts failed) {}

    @Override
    public void ended(TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {}
  }

  @Test
  void aJobOfBatchesProbesWithASingleInput() {
    failOn(1, 3);
    submitter.pass(300);
    var batch =
        new EncodedTask(
            NAME, Payload.EMPTY, new Payload(new byte[1_024]), COST, Options.DEFAULT, 1_024);

    assertThat(
            submitter.fill(() ->
                submitter.tasks.createBatch(
                    batch,
                    PendingTask.Terms.PLAIN,
                    new TaskBatch(new PendingElements(1_024), new IgnoredOutcomes()))))
        .doesNotContain(1L);
    assertThat(health().claimSingleTask(submitter.tick())).isTrue();
    assertThat(health().claimSingleTask(submitter.tick())).isFalse();
    assertThat(submitter.fill(TASK)).containsExactly(1L);
  }

  @Test
  void theOldestOfTooManyComputationsIsForgotten() {
    IntStream.rangeClosed(0, 1_024)
        .forEach(i -> submitter.failures.failed("c" + i, 1, submitter.tick(), "IOException"));

    assertThat(submitter.failures.of("c0")).isNull();
    assertThat(submitter.failures.of("c1")).isNotNull();
  }
}
