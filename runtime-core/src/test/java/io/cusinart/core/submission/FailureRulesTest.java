package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.MILLI;
import static io.cusinart.core.submission.SteppedSubmitter.NAME;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.SteppedSubmitter.Sent;
import io.cusinart.core.submission.placement.AvoidedNode;
import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.submission.task.AttemptResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule by which an attempt counts against its worker, or does not. */
final class FailureRulesTest extends SweepFixture {
  private final RuntimeFailure thrown =
      new RuntimeFailure.ComputationFailed(new NodeId("w1"), "IOException", "", "");
  private static final Options PINNED = PLAIN.withTarget(Target.node("w1"));

  @RegisterExtension final LogRecorder log = new LogRecorder(TaskWarnings.class.getName());

  private ComputationHealth health() {
    return requireNonNull(submitter.failures.of(NAME));
  }

  private Optional<String> evidence() {
    return Optional.ofNullable(submitter.failures.of(NAME))
        .flatMap(each -> each.streakOf(1))
        .map(AvoidedNode::reason);
  }

  private boolean risksJob() {
    return health().isWorthTheRisk(1, Set.of(AvoidedNode.Kind.values()), submitter.tick());
  }

  private void fail(Sent sent, long retryAfterNanos) {
    submitter.reply(sent, new AttemptResult.Failed(thrown, retryAfterNanos), 0);
  }

  private void refuse(String detail) {
    Sent sent = send(PLAIN);
    submitter.reply(
        sent, new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, detail, Duration.ZERO), 0);
    submitter.tasks.cancel(sent.entry(), Outcome.Cause.CALLER);
  }

  @Test
  void attemptIsNotLateWhileItsWorkerHasAQueue() {
    measure(100);
    send(PLAIN);
    reportQueue();
    sweepAfter(2_000);
    assertThat(evidence()).isEmpty();

    submitter.report(1, new Reply.Pool(2, 0, 0));
    sweepAfter(50);
    sweepAfter(50);
    assertThat(evidence()).contains("the last task did not end in time");
  }

  @Test
  void attemptIsNotLateBeforeItsRunTimeIsMeasured() {
    send(PLAIN);
    sweepAfter(40_000);
    assertThat(evidence()).isEmpty();
  }

  @Test
  void attemptThatIsDueForAHedgeIsOverdueUnlessItsElementsAreRetriedApart() {
    measure(100);
    sendBatchOfTwo(PLAIN.withHedging().withRetryOfFailures());
    send(PLAIN.withHedging());
    sweepAfter(900);
    assertThat(evidence()).contains("the last task did not end in time");
  }

  @Test
  void twoStalledAttemptsMakeTheirWorkerASuspect() {
    measure(100);
    send(PLAIN);
    send(PLAIN);
    sweepAfter(30_000);
    assertThat(health().isSuspect(1)).isTrue();
  }

  @Test
  void attemptThatOutlastsTheFailuresClearsItsWorker() {
    fail(send(PLAIN), 0);
    send(PLAIN);
    sweepAfter(300);
    assertThat(evidence()).isEmpty();
  }

  @Test
  void cancelledAttemptClearsNoWorker() {
    fail(send(PLAIN), 0);
    submitter.tasks.cancel(send(PLAIN).entry(), Outcome.Cause.CALLER);
    sweepAfter(300);
    assertThat(evidence()).contains("the last task failed with IOException");
  }

  @Test
  void failuresOfPinnedOrCancelledTasksAndTransientOnesAreNoEvidence() {
    fail(send(PINNED), 0);
    Sent cancelled = send(PLAIN);
    submitter.tasks.cancel(cancelled.entry(), Outcome.Cause.CALLER);
    fail(cancelled, 0);
    fail(send(PLAIN), MILLI);

    assertThat(evidence()).isEmpty();
  }

  @Test
  void taskForTheOwnerOfAKeyIsNoEvidence() {
    assertThat(FailureMonitor.isEvidence(create(PLAIN.withTarget(Target.ownerOf("k"))))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedBatchIsEvidenceUnlessItsElementsWereCounted(boolean deferred) {
    Sent batch = sendBatchOfTwo(PLAIN);
    if (deferred) {
      var flaw = new Reply.Flaw("IOException", "", "");
      requireNonNull(batch.entry().batch).deferred().add(0, 1, new NodeId("w1"), flaw);
    }
    fail(batch, 0);
    assertThat(evidence().isEmpty()).isEqualTo(deferred);
  }

  @Test
  void lateRepliesOfASuspectedWorkerAreNoEvidence() {
    Sent single = send(PLAIN);
    Sent batch = sendBatchOfTwo(PLAIN);
    submitter.tasks.nodeSuspected(1);

    fail(single, 0);
    endElements(batch, 1, List.of(new Reply.Flaw("IOException", "", "")));
    assertThat(evidence()).isEmpty();
  }

  @Test
  void overdueAttemptTimesOutAfterItsWorkerWasCleared() {
    terms = termsOf(TaskGroup.Kind.MAP_ALL);
    measure(100);
    Sent hanging = send(PLAIN);
    sweepAfter(2_000);
    submitter.reply(send(PLAIN), new AttemptResult.Returned(), 100 * MILLI);
    assertThat(submitter.tasks.parts.failures.isOnOutlier(hanging.entry(), 0)).isFalse();

    sweepAfter(100_000);
    assertThat(hanging.entry().machine.isCancelled()).isTrue();
    assertThat(evidence()).isEmpty();
  }

  @Test
  void taskWithoutAnAttemptIsNeitherStalledNorOnAnOutlier() {
    measure(100);
    fail(send(PLAIN), 0);
    submitter.pass(40_000);
    FailureMonitor monitor = submitter.tasks.parts.failures;

    assertThat(monitor.isStalled(create(PLAIN), submitter.tick())).isFalse();
    assertThat(monitor.isOnOutlier(create(PLAIN), submitter.tick())).isFalse();
  }

  @Test
  void failureOfAnAttemptThatWasSentBeforeASuccessIsNoEvidence() {
    fail(send(PLAIN), 0);
    Sent earlier = send(PLAIN);
    submitter.reply(send(PLAIN), new AttemptResult.Returned(), MILLI);

    fail(earlier, 0);

    assertThat(evidence()).isEmpty();
  }

  @Test
  void timeoutOfAPinnedTaskIsNoEvidence() {
    terms = termsOf(TaskGroup.Kind.MAP_ALL);
    send(PINNED);
    submitter.failures.overdue(NAME, 1, submitter.tick());
    submitter.failures.overdue(NAME, 1, submitter.tick());
    sweepAfter(100_000);

    assertThat(health().isSuspect(1)).isFalse();
    assertThat(risksJob()).isTrue();
  }

  @Test
  void onlyARefusalBecauseOfStuckTasksIsEvidence() {
    refuse("full");
    assertThat(evidence()).isEmpty();
    refuse("see cusinart.execution.max-stuck");
    assertThat(evidence()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"40000, true", "60000, false"})
  void timeoutCountsAgainstAWorkerThatHadMostOfTheTime(long lostAfterMillis, boolean counts) {
    Sent first = send(PLAIN);
    submitter.pass(lostAfterMillis);
    submitter.tasks.attemptMissing(first.key());
    sweepAfter(100_000 - lostAfterMillis);
    assertThat(evidence().isPresent()).isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({
    "MAP, false, false, false, false",
    "MAP_ALL, false, false, true, true",
    "MAP_ALL, true, false, true, false",
    "MAP_ALL, false, true, false, true",
    "MAP_ALL, true, true, false, false"
  })
  void mapAllEndsAtTheFaultsThatItsOptionsDoNotCover(
      TaskGroup.Kind kind, boolean hedged, boolean retried, boolean fails, boolean hangs) {
    terms = termsOf(kind);
    Options options = hedged ? PLAIN.withHedging() : PLAIN;
    Set<AvoidedNode.Kind> fatal =
        FailureMonitor.fatalFaultsOf(create(retried ? options.withRetryOfFailures() : options));

    assertThat(fatal.contains(AvoidedNode.Kind.FAILS)).isEqualTo(fails);
    assertThat(fatal.contains(AvoidedNode.Kind.HANGS)).isEqualTo(hangs);
  }

  @Test
  void onlyAFailureThatEndsAJobKeepsTheNextJobFromItsWorker() {
    fail(send(PLAIN), 0);
    terms = termsOf(TaskGroup.Kind.MAP_ALL);
    fail(send(PLAIN), FailureKind.encodeNodeFault());
    assertThat(risksJob()).isTrue();

    fail(send(PLAIN), 0);
    assertThat(risksJob()).isFalse();
  }

  @Test
  void timeoutThatEndsAJobKeepsTheNextJobFromItsWorker() {
    terms = termsOf(TaskGroup.Kind.MAP_ALL);
    send(PLAIN);
    sweepAfter(100_000);
    assertThat(risksJob()).isFalse();
  }

  private void endElements(Sent batch, int count, List<Reply.Flaw> flaws) {
    submitter.tasks.parts.failures.elementsEnded(
        batch.entry(), batch.key(), new Reply.Results(0, count, Payload.EMPTY, flaws));
  }

  @ParameterizedTest
  @CsvSource({"IOException, IOException", "'', Invalid"})
  void replyOfABatchIsOneFailureOnlyIfAllItsElementsHaveFailed(String type, String reported) {
    var flaw = new Reply.Flaw(type, "", "");
    Sent first = sendBatchOfTwo(PLAIN);
    endElements(first, 2, List.of(flaw, flaw));
    endElements(first, 0, List.of());
    assertThat(evidence().orElseThrow()).startsWith("the last task failed").endsWith(reported);

    endElements(sendBatchOfTwo(PLAIN), 2, List.of(flaw));
    assertThat(evidence()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warningNamesAWorkerOnlyWhenProbesHaveConfirmedItsFault(boolean hangs) {
    fail(send(PLAIN), 0);
    submitter.failures.succeeded(NAME, 2, submitter.tick());
    health().probeSent(1, submitter.tick());
    health().probeSent(1, submitter.tick());
    assertThat(log.lines()).isEmpty();

    if (hangs) {
      refuse("see cusinart.execution.max-stuck");
    } else {
      fail(send(PLAIN), 0);
    }
    assertThat(log.lines()).singleElement().asString().contains("Node [w1] is avoided");
  }
}
