package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.COST;
import static io.cusinart.core.submission.SteppedSubmitter.MILLI;
import static io.cusinart.core.submission.SteppedSubmitter.NAME;
import static io.cusinart.core.submission.SteppedSubmitter.task;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.SteppedSubmitter.Sent;
import io.cusinart.core.submission.scheduling.RecallPolicy;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import io.cusinart.core.submission.task.AttemptResult;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests placement with worker 1 behind a slow link. */
final class LinkEstimateTest {
  private static final int LARGE = 4_000_000;

  private final SteppedSubmitter submitter = new SteppedSubmitter(3);

  private void learnRun(long millis) {
    for (int i = 0; i < 30; i++) {
      submitter.costs.observe(NAME, 1, COST, 1 + i % 3, millis * MILLI);
      submitter.failures.succeeded(NAME, 1 + i % 3, submitter.tick());
    }
  }

  private void transfer(int bytes, long millis) {
    transfer("w1", bytes, millis);
  }

  private void transfer(String worker, int bytes, long millis) {
    Sent sent = submitter.send(task(NAME, bytes, Target.node(worker))).orElseThrow();
    submitter.pass(millis);
    submitter.tick();
    var _ = abandon(sent, 1);
  }

  /** Ends a task without a result. A run time above 0 lets the submitter measure the link. */
  private Sent abandon(Sent sent, long ranNanos) {
    submitter.tasks.cancel(sent.entry(), Outcome.Cause.CALLER);
    submitter.reply(sent, new AttemptResult.GivenUp(true), ranNanos);
    return sent;
  }

  private long measuredLatency() {
    Sent sent = submitter.send(task(NAME, 0, Target.node("w1"))).orElseThrow();
    long nanos = requireNonNull(sent.entry().charges.only()).reservation().transferNanos();
    var _ = abandon(sent, 0);
    return nanos;
  }

  @Test
  void largeInputsWaitForNearWorkersUnlessManyFollow() {
    learnRun(200);
    transfer(LARGE, 3_200);
    EncodedTask large = task(NAME, LARGE, Target.anywhere());

    assertThat(submitter.fill(large)).hasSize(4).doesNotContain(1L);
    assertThat(submitter.submitAll(large, 101)).containsExactly(1L);
    assertThat(new RecallPolicy(submitter.windows, submitter.views.view()).isLate(1, 100 * MILLI))
        .as("a large transfer leaves the horizon as it is")
        .isTrue();
  }

  @Test
  void theInputsOfRunningTasksDoNotMakeNearWorkersLookSlow() {
    learnRun(200);
    transfer(LARGE, 3_200);
    transfer("w2", LARGE, 100);
    transfer("w3", LARGE, 100);
    var job = task(NAME, LARGE, Target.anywhere());

    assertThat(submitter.submitAll(job, 40)).hasSize(4).doesNotContain(1L);
  }

  @Test
  void shortTasksDoNotQueueUpOnASlowLink() {
    learnRun(1);
    transfer(LARGE, 3_200);
    assertThat(submitter.fill(task(NAME, 200_000, Target.node("w1")))).hasSize(7);
  }

  @Test
  void onlySeveralLongRoundTripsInARowRaiseTheLatency() {
    for (long millis : new long[] {900, 1, 60, 70, 500}) {
      transfer(0, millis);
    }
    assertThat(measuredLatency()).isZero();
    transfer(0, 65);

    assertThat(measuredLatency()).isEqualTo(60 * MILLI);
    assertThat(submitter.fill(task(NAME, 0, Target.anywhere()))).endsWith(1L, 1L);
  }

  @Test
  void onePauseDoesNotRaiseTheLatencyHoweverManyTasksItDelays() {
    var pool = new WorkerWindows.Pool(4, 4, 0);
    submitter.windows.report(1, pool, pool);
    EncodedTask task = task(NAME, 0, Target.node("w1"));
    List<Sent> delayed =
        Stream.generate(() -> submitter.send(task).orElseThrow()).limit(4).toList();
    submitter.pass(300);
    delayed.forEach(sent -> abandon(sent, 1));

    assertThat(measuredLatency()).isZero();
  }

  private List<Long> placeBlockingTasks(int bytes) {
    var task =
        EncodedTask.single(
            NAME, Payload.EMPTY, new Payload(new byte[bytes]), COST.asBlocking(), Options.DEFAULT);
    return Stream.generate(() -> abandon(submitter.send(task).orElseThrow(), 0).worker())
        .limit(100)
        .toList();
  }

  @Test
  void smallBlockingTasksAreSpreadOverLinksThatHardlyDiffer() {
    transfer("w1", LARGE, 11);
    transfer("w2", LARGE, 10);

    assertThat(placeBlockingTasks(200)).contains(1L, 2L, 3L);
  }

  @Test
  void smallBlockingTasksAvoidALinkOnWhichTheyTakeLong() {
    transfer(LARGE, 3_200);

    assertThat(placeBlockingTasks(10_000)).containsOnly(2L, 3L);
  }

  @Test
  void aLatencyThatHasDecayedToNoiseIsForgotten() {
    for (int i = 0; i < 4; i++) {
      transfer(0, 8);
    }
    assertThat(placeBlockingTasks(0)).containsOnly(2L, 3L);

    submitter.windows.ageLinks(30_000 * MILLI);
    submitter.windows.ageLinks(60_000 * MILLI);

    assertThat(placeBlockingTasks(0)).contains(1L, 2L, 3L);
  }

  @Test
  void anUnusedLinkIsTriedAgain() {
    learnRun(200);
    transfer(LARGE, 3_200);
    for (int second = 0; second < 240; second++) {
      submitter.windows.ageLinks(second * 1_000L * MILLI);
    }
    assertThat(submitter.fill(task(NAME, LARGE, Target.anywhere()))).contains(1L);
  }
}
