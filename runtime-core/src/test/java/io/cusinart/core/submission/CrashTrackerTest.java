package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.protocol.context.IsolationHeaders.Suspected;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.TaskOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The attempts that a submitter marks for child JVMs after workers have died. */
final class CrashTrackerTest extends SubmitterFixture {
  private static final Options ONCE = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

  private final List<NodeInfo> alive = new ArrayList<>();

  @BeforeEach
  void startFiveWorkers() {
    LongStream.rangeClosed(1, 5)
        .forEach(n -> alive.add(TestNodes.worker("w" + n, n, NodeState.UP)));
    workers(alive, 4);
  }

  private void killWorkerOfLast() {
    long incarnation = sent().getLast().incarnation();
    alive.removeIf(each -> each.incarnation() == incarnation);
    tasks.workerDied(incarnation);
    workers(alive, 4);
  }

  private @Nullable Suspected lastMark() {
    return Suspected.in(requests(Request.RunTask.class).getLast().originOrNone().headers());
  }

  private @Nullable Suspected markOfNew(Options options) {
    submit(ComputationCost.UNKNOWN, options);
    tasks.dispatchHeld();
    return lastMark();
  }

  private void reportForLast(String note) {
    tasks.progressReported(sent().getLast(), 0, note, new NodeId("any"));
  }

  private void crashChildOfLast() {
    AttemptKey key = sent().getLast();
    var crash =
        new RuntimeFailure.ComputationFailed(
            new NodeId("w" + key.incarnation()),
            VirtualMachineError.class.getName(),
            "crashed",
            "");
    tasks.attemptEnded(key, new AttemptResult.Failed(crash), new Reply.Timing(0, 1), Payload.EMPTY);
    tasks.dispatchHeld();
  }

  /** Loses a task with two workers that have child JVMs. */
  private void loseTwoWorkers() {
    views.recordChildJvms();
    submit(1, Options.DEFAULT);
    killWorkerOfLast();
    reportForLast("");
    killWorkerOfLast();
  }

  private void endLast(AttemptResult result) {
    tasks.attemptEnded(sent().getLast(), result, new Reply.Timing(0, 0), Payload.EMPTY);
    tasks.dispatchHeld();
  }

  private void assertFailedWithNodesDied() {
    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            TaskOutcome.Failed.class,
            failed -> assertThat(failed.cause()).isInstanceOf(RuntimeFailure.NodesDied.class));
  }

  @Test
  void lostTaskIsRepeatedAtOnceInAWorker() {
    views.recordChildJvms();
    assertThat(markOfNew(Options.DEFAULT)).isNull();
    killWorkerOfLast();

    assertThat(sent()).hasSize(2);
    assertThat(lastMark()).isNull();
    assertThat(markOfNew(Options.DEFAULT)).isNull();
  }

  @Test
  void computationMovesToChildrenWhenAWorkerNamesItsTaskAndReturnsAfterTenMinutes() {
    submit(1, Options.DEFAULT.withDelivery(Delivery.atLeastOnce(2)));
    reportForLast(FailureKind.CRASH_NOTE);
    killWorkerOfLast();
    assertThat(lastMark()).isEqualTo(Suspected.ALL);
    crashChildOfLast();
    assertThat(outcomes).singleElement().isInstanceOf(TaskOutcome.Failed.class);
    assertThat(markOfNew(ONCE)).isEqualTo(Suspected.ONCE);
    assertThat(markOfNew(Options.DEFAULT)).isEqualTo(Suspected.ALL);

    completeLast();
    sweepAfter(Duration.ofMinutes(11));
    assertThat(markOfNew(Options.DEFAULT)).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void workersThatDieWithDifferentTasksMoveNoComputation(boolean once) {
    views.recordChildJvms();
    for (int kill = 0; kill < 4; kill++) {
      assertThat(markOfNew(once ? ONCE : Options.DEFAULT)).isNull();
      killWorkerOfLast();
    }

    assertThat(requests(Request.RunTask.class))
        .noneMatch(each -> IsolationHeaders.seeksChild(each.originOrNone().headers()));
  }

  @Test
  void secondDeathWithTheSameTaskMovesItAndItsComputationToChildren() {
    loseTwoWorkers();

    assertThat(sent()).hasSize(3);
    assertThat(lastMark()).isEqualTo(Suspected.REQUIRED);
    completeLast();
    assertThat(outcomes).singleElement().isInstanceOf(TaskOutcome.Completed.class);
    assertThat(markOfNew(Options.DEFAULT)).isEqualTo(Suspected.ALL);
  }

  @Test
  void secondCallOfExitWithTheSameTaskMovesItToAChild() {
    views.recordChildJvms();
    submit(1, Options.DEFAULT);
    for (int exit = 0; exit < 2; exit++) {
      assertThat(lastMark()).isNull();
      reportForLast(FailureKind.EXIT_NOTE);
      endLast(new AttemptResult.GivenUp(true));
    }

    assertThat(lastMark()).isEqualTo(Suspected.REQUIRED);
  }

  @Test
  void taskThatWasLostTwiceFailsIfNoWorkerHasAChildForIt() {
    loseTwoWorkers();
    for (int worker = 0; worker < 3; worker++) {
      assertThat(outcomes).isEmpty();
      assertThat(lastMark()).isEqualTo(Suspected.REQUIRED);
      endLast(new AttemptResult.Refused(Outcome.Reason.NO_ELIGIBLE_NODE, "", Duration.ZERO));
    }

    assertFailedWithNodesDied();
  }

  @Test
  void taskThatWasLostTwiceWaitsForChildrenThatAreOnlyBusy() {
    loseTwoWorkers();
    for (int worker = 0; worker < 3; worker++) {
      endLast(new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "", Duration.ZERO));
    }

    assertThat(outcomes).isEmpty();
  }

  @Test
  void taskThatNeedsItsWorkerGetsAFurtherAttemptThere() {
    submit(1, Options.DEFAULT.withDelivery(Delivery.atLeastOnce(2)));
    reportForLast(FailureKind.CRASH_NOTE);
    killWorkerOfLast();
    reportForLast(FailureKind.WORKER_NOTE);
    endLast(new AttemptResult.GivenUp(true));

    assertThat(sent()).hasSize(3);
    assertThat(lastMark()).isNull();
    assertThat(markOfNew(Options.DEFAULT)).isEqualTo(Suspected.ALL);
  }

  @Test
  void retryThatHadNotStartedUsesNoAttempt() {
    submit(1, Options.DEFAULT);
    for (int kill = 0; kill < 4; kill++) {
      killWorkerOfLast();
    }
    completeLast();

    assertThat(outcomes).singleElement().isInstanceOf(TaskOutcome.Completed.class);
  }

  @Test
  void retryInAChildUsesAnAttemptButIsNotBlamedForItsWorker() {
    submit(1, Options.DEFAULT);
    for (int kill = 0; kill < 3; kill++) {
      killWorkerOfLast();
      reportForLast(FailureKind.CHILD_NOTE);
    }

    assertThat(outcomes).singleElement().isInstanceOf(TaskOutcome.Unknown.class);
  }

  @Test
  void taskIsGivenUpAfterTwoDeathsInAClusterWithoutChildren() {
    submit(1, Options.DEFAULT);
    killWorkerOfLast();
    reportForLast("");
    killWorkerOfLast();

    assertThat(sent()).hasSize(2);
    assertFailedWithNodesDied();
  }
}
