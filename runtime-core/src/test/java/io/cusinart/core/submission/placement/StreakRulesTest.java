package io.cusinart.core.submission.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.submission.placement.ComputationHealth.Probe;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each rule by which a worker's failures make it avoided, probed and used again. */
final class StreakRulesTest {
  private static final long BAD = 1;
  private static final long GOOD = 2;
  private static final String THROWN = "IOException";
  private static final String OVERDUE = "";

  private final ComputationHealth health = new ComputationHealth("job");
  private long now;

  private long pass(long millis) {
    now += millis * 1_000_000 + 1;
    return now;
  }

  private void fail(int times, String exception) {
    for (int i = 0; i < times; i++) {
      health.failed(BAD, exception, pass(0), now);
    }
  }

  private boolean succeed(long worker) {
    return health.succeeded(worker, pass(0));
  }

  private void failProbeAfterASuccess(String exception) {
    succeed(GOOD);
    health.probeSent(BAD, pass(0));
    fail(1, exception);
  }

  private void confirmFault(String exception) {
    fail(3, exception);
    failProbeAfterASuccess(exception);
    assertThat(health.standing(BAD)).isNotEqualTo(Standing.BROKEN);
    failProbeAfterASuccess(exception);
    assertThat(health.standing(BAD)).isEqualTo(Standing.BROKEN);
  }

  private boolean risksJob() {
    return health.isWorthTheRisk(BAD, Set.of(AvoidedNode.Kind.FAILS), now);
  }

  @Test
  void failureOfAnInputBeforeTheLatestSuccessStartsNoStreak() {
    succeed(BAD);
    health.failed(BAD, THROWN, 0, now);
    assertThat(health.streakOf(BAD)).isEmpty();
  }

  @Test
  void failuresAreForgottenAfterManySuccessesUnlessAStreakIsLeft() {
    fail(1, THROWN);
    assertThat(IntStream.range(0, 5_000).anyMatch(_ -> succeed(GOOD))).isFalse();
    assertThat(succeed(BAD)).isTrue();

    fail(1, THROWN);
    assertThat(succeed(BAD)).isFalse();
  }

  @Test
  void workerThatLeavesTakesOnlyItsOwnStreakAlong() {
    fail(1, THROWN);
    health.forget(GOOD);
    assertThat(health.hasStreaks()).isTrue();
    health.forget(BAD);
    assertThat(health.hasStreaks()).isFalse();
  }

  @Test
  void eventsOfAWorkerWithoutAStreakChangeNothing() {
    health.stalled(GOOD, now);
    health.jobEnded(GOOD, now);
    health.probeSent(GOOD, now);

    assertThat(health.isProbeDue(GOOD, Probe.TASK, true, now)).isFalse();
    assertThat(health.isOutlier(GOOD, now)).isFalse();
    assertThat(health.isWorthTheRisk(GOOD, Set.of(AvoidedNode.Kind.FAILS), now)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "IOException, true, false, 300, false",
    "IOException, true, false, 100, true",
    "IOException, true, true, 300, true",
    "IOException, false, false, 300, true",
    "'', true, false, 300, true"
  })
  void onlyALaterAttemptThatRunsFarBeyondTheExceptionsClearsAWorker(
      String exception, boolean later, boolean queued, long millis, boolean suspect) {
    fail(3, exception);
    health.running(BAD, later ? now + 1 : now - 1, queued, pass(millis));
    assertThat(health.isSuspect(BAD)).isEqualTo(suspect);
  }

  @Test
  void runningAttemptDoesNotClearABrokenWorker() {
    confirmFault(THROWN);
    health.running(BAD, pass(0), false, pass(300));
    assertThat(health.isSuspect(BAD)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "1, true, HEALTHY, 0",
    "2, false, HEALTHY, 0",
    "2, true, LATE, 1",
    "3, false, LATE, 0"
  })
  void overdueAttemptsMakeAWorkerLateButOnlyStalledOnesAreReported(
      int overdue, boolean stalled, Standing standing, int reported) {
    succeed(GOOD);
    fail(overdue, OVERDUE);
    if (stalled) {
      health.stalled(BAD, now);
    }

    assertThat(health.standing(BAD)).isEqualTo(standing);
    assertThat(health.avoided(pass(1_000))).hasSize(reported);
  }

  @Test
  void workerWhoseProbesHangIsReportedAtOnce() {
    confirmFault(OVERDUE);
    assertThat(health.avoided(now))
        .containsExactly(new AvoidedNode(BAD, "job", AvoidedNode.Kind.HANGS, 5, ""));
  }

  @Test
  void workerIsAnOutlierAfterThreeFailuresAndASecondWhileAnotherWorks() {
    fail(2, THROWN);
    health.running(GOOD, now, false, now);
    long later = now + 1_000_000_000;
    assertThat(health.avoided(later)).isEmpty();

    fail(1, THROWN);
    assertThat(health.avoided(now)).isEmpty();
    assertThat(health.avoided(later)).hasSize(1);

    health.failed(GOOD, THROWN, now, now);
    assertThat(health.avoided(later)).isEmpty();
  }

  @Test
  void onlyAProbeThatFollowsASuccessElsewhereConfirmsAFault() {
    fail(3, THROWN);
    for (int i = 0; i < 2; i++) {
      health.probeSent(BAD, pass(0));
      fail(1, THROWN);
    }
    health.jobEnded(BAD, now);
    succeed(GOOD);
    health.probeSent(BAD, pass(0));
    health.failed(BAD, THROWN, 0, now);

    assertThat(health.standing(BAD)).isEqualTo(Standing.FAILING);
  }

  @Test
  void firstProbeIsASingleTaskAndARetryProbesOnlyInsteadOfWaiting() {
    fail(3, THROWN);
    assertThat(health.claimSingleTask(now)).isFalse();
    succeed(GOOD);
    assertThat(health.claimSingleTask(now)).isTrue();
    assertThat(health.isProbeDue(BAD, Probe.TASK, false, now)).isTrue();
    assertThat(health.isProbeDue(BAD, Probe.BATCH, true, now)).isFalse();

    pass(11_000);
    assertThat(health.isProbeDue(BAD, Probe.RETRY, false, now)).isFalse();
    assertThat(health.isProbeDue(BAD, Probe.RETRY, true, now)).isTrue();
  }

  @Test
  void laterProbeWaitsForItsIntervalAndWithoutNeedAlsoForMoreSuccesses() {
    fail(3, THROWN);
    failProbeAfterASuccess(THROWN);
    succeed(GOOD);
    assertThat(health.isProbeDue(BAD, Probe.TASK, true, now)).isFalse();
    assertThat(health.isProbeDue(BAD, Probe.TASK, true, pass(1_000))).isTrue();
    assertThat(health.isProbeDue(BAD, Probe.TASK, false, now)).isFalse();
  }

  @Test
  void jobIsRiskedAgainAfterASuccessElsewhereAndThenAfterTwoMinutes() {
    fail(3, THROWN);
    assertThat(risksJob()).isTrue();
    health.jobEnded(BAD, now);
    assertThat(risksJob()).isFalse();
    assertThat(health.isWorthTheRisk(BAD, Set.of(AvoidedNode.Kind.HANGS), now)).isTrue();
    succeed(GOOD);
    assertThat(risksJob()).isTrue();

    failProbeAfterASuccess(THROWN);
    health.jobEnded(BAD, now);
    health.jobEnded(BAD, now);
    succeed(GOOD);
    pass(119_000);
    assertThat(risksJob()).isFalse();
    pass(1_000);
    assertThat(risksJob()).isTrue();
  }

  @Test
  void jobThatSurvivesHangingIsRiskedOnAWorkerThatHangs() {
    fail(3, OVERDUE);
    health.jobEnded(BAD, now);
    assertThat(risksJob()).isTrue();
  }

  @Test
  void jobIsRiskedAgainAlthoughTheClockIsNegative() {
    now = -1_000;
    fail(3, THROWN);
    health.jobEnded(BAD, now);
    succeed(GOOD);
    assertThat(risksJob()).isTrue();
  }

  @Test
  void tasksWaitForTwoSecondsUnlessTheBusyWorkerRunsTheirComputation() {
    assertThat(health.keepWaiting(List.of(GOOD), 1, now)).isTrue();
    assertThat(health.keepWaiting(List.of(GOOD), 1, pass(1_900))).isTrue();
    assertThat(health.keepWaiting(List.of(GOOD), 1, pass(100))).isFalse();

    health.running(GOOD, now, false, now);
    assertThat(health.keepWaiting(List.of(GOOD), 1, now)).isTrue();
  }
}
