package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.MILLI;
import static io.cusinart.core.submission.SteppedSubmitter.NAME;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.SteppedSubmitter.Sent;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import io.cusinart.core.submission.task.AttemptResult;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule by which a submitter recalls attempts, and reports its backlog. */
final class RecallRulesTest extends SweepFixture {

  private List<AttemptKey> recalled() {
    return submitter.requests(Request.Recall.class).stream().map(Request.Recall::key).toList();
  }

  private List<Request.Backlog> reports() {
    return submitter.requests(Request.Backlog.class);
  }

  @Test
  void queuedInputIsRecalledOnceAfterATenthOfItsTimeout() {
    Sent input = send(PLAIN);
    reportQueue();
    sweepAfter(9_700);
    assertThat(recalled()).isEmpty();

    sweepAfter(100);
    sweepAfter(100);
    assertThat(recalled()).containsExactly(input.key());
  }

  @Test
  void singleTaskKeepsItsPlaceInAQueue() {
    terms = PendingTask.Terms.PLAIN;
    send(PLAIN);
    reportQueue();
    sweepAfter(20_000);
    assertThat(recalled()).isEmpty();
  }

  @Test
  void inputStaysOnAWorkerWithoutAQueue() {
    send(PLAIN);
    sweepAfter(20_000);
    assertThat(recalled()).isEmpty();
  }

  @Test
  void lateBatchIsRecalledWithoutAQueue() {
    Sent batch = sendBatchOfTwo(PLAIN);
    sweepAfter(50);
    assertThat(recalled()).isEmpty();
    sweepAfter(50);
    assertThat(recalled()).containsExactly(batch.key());
  }

  @Test
  void avoidedWorkerKeepsItsPinnedTasksAndIsAskedOnceForTheOthers() {
    send(PLAIN.withTarget(Target.node("w1")));
    Sent batch = sendBatchOfTwo(PLAIN);
    submitter.tasks.submit(create(PLAIN.withTarget(Target.node("w1"))));
    submitter.workers(1, 2);

    for (int round = 0; round < 2; round++) {
      submitter.failures.succeeded(NAME, 1, submitter.tick());
      IntStream.range(0, 3).forEach(_ -> submitter.failures.overdue(NAME, 1, submitter.tick()));
      sweepAfter(0);
      assertThat(recalled()).containsExactly(batch.key());
    }
  }

  private void giveKeysTo(String worker) {
    submitter.scheduler =
        submitter.scheduler.withOwners(_ -> Optional.of(new NodeId(worker)), _ -> {});
  }

  @Test
  void avoidedWorkerKeepsTheTaskForAKeyThatItNoLongerOwns() {
    giveKeysTo("w1");
    send(PLAIN.withTarget(Target.ownerOf("key")));
    Sent movable = send(PLAIN);
    submitter.workers(1, 2);
    giveKeysTo("w2");

    IntStream.range(0, 3).forEach(_ -> submitter.failures.overdue(NAME, 1, submitter.tick()));
    sweepAfter(0);

    assertThat(recalled()).containsExactly(movable.key());
  }

  @Test
  void backlogIsReportedOnceASecondAndOnceMoreWhenNothingWaits() {
    Sent input = send(PLAIN);
    sweepAfter(200);
    sweepAfter(900);
    assertThat(reports()).hasSize(1);
    sweepAfter(100);
    assertThat(reports()).hasSize(2);

    submitter.reply(input, new AttemptResult.Returned(), MILLI);
    sweepAfter(1_000);
    sweepAfter(1_000);
    assertThat(reports()).hasSize(3);
  }

  @Test
  void capacityCountsOnlyWhileAMemberKeepsReportingIt() {
    Sent input = send(PLAIN);
    reportQueue();
    submitter.report(7, QUEUE);
    assertThat(submitter.windows.hasQueue(7, false)).isFalse();

    submitter.reply(input, new AttemptResult.Returned(), MILLI);
    sweepAfter(1_000);
    submitter.report(1, QUEUE);
    assertThat(submitter.windows.hasQueue(1, false)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"movable", "paused", "blocking", "pinned"})
  void backlogHasOnlyTheWorkThatAnotherWorkerCouldTake(String kind) {
    terms = termsOf(TaskGroup.Kind.STREAM);
    cost = kind.equals("blocking") ? cost.asBlocking() : cost;
    Options options = kind.equals("pinned") ? PLAIN.withTarget(Target.node("w1")) : PLAIN;
    var oneThread = new WorkerWindows.Pool(1, 0, 0);
    submitter.windows.report(1, oneThread, oneThread);
    send(options);
    submitter.tasks.submit(create(options));
    requireNonNull(terms.group()).recordResult(kind.equals("paused") ? 1L << 40 : 1);

    sweepAfter(0);
    assertThat(reports().getFirst().nanos() > 0).isEqualTo(kind.equals("movable"));
  }

  @Test
  void sweepsLetTheLatencyOfAnUnusedLinkDecay() {
    cost = cost.asBlocking();
    IntStream.range(0, 4).forEach(_ -> reserve().observeTransit(60 * MILLI, 0));
    sweepAfter(30_000);
    sweepAfter(30_000);
    assertThat(reserve().transferNanos()).isEqualTo(30 * MILLI);
  }

  private WorkerWindows.Reservation reserve() {
    return requireNonNull(send(PLAIN).entry().charges.only()).reservation();
  }

  @Test
  void lateShortTaskIsRecalledAndTakesAWholeThread() {
    measure(1);
    submitter.failures.succeeded(NAME, 1, submitter.tick());
    WorkerWindows.Reservation reservation = reserve();
    sweepAfter(100);

    assertThat(recalled()).hasSize(1);
    assertThat(reservation.isPartial()).isFalse();
  }

  @Test
  void probeIsNotRecalledWhenAnotherComputationGetsASuspect() {
    IntStream.range(0, 3).forEach(_ -> submitter.failures.overdue(NAME, 1, submitter.tick()));
    sweepAfter(0);
    send(PLAIN);
    submitter.workers(1, 2);

    IntStream.range(0, 3).forEach(_ -> submitter.failures.overdue("other", 1, submitter.tick()));
    sweepAfter(0);

    assertThat(recalled()).isEmpty();
  }
}
