package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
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

  @Test
  void onlyTheLostTaskRunsInAChildAndItDoesNotWait() {
    assertThat(markOfNew(Options.DEFAULT)).isNull();
    killWorkerOfLast();

    assertThat(sent()).hasSize(2);
    assertThat(lastMark()).isEqualTo(Suspected.LOST);
    assertThat(markOfNew(Options.DEFAULT)).isNull();
  }

  @Test
  void computationMovesToChildrenWhenALostTaskEndsOneAndReturnsAfterTenMinutes() {
    submit(1, Options.DEFAULT.withDelivery(Delivery.atLeastOnce(2)));
    killWorkerOfLast();
    crashChildOfLast();
    assertThat(outcomes).singleElement().isInstanceOf(TaskOutcome.Failed.class);
    assertThat(markOfNew(Options.DEFAULT)).isEqualTo(Suspected.ALL);

    completeLast();
    sweepAfter(Duration.ofMinutes(11));
    assertThat(markOfNew(Options.DEFAULT)).isNull();
  }

  @Test
  void killsWhoseTasksCompleteMoveNoComputation() {
    for (int kill = 0; kill < 3; kill++) {
      assertThat(markOfNew(Options.DEFAULT)).isNull();
      killWorkerOfLast();
      completeLast();
    }
  }

  @Test
  void atMostOnceTasksMoveAtTheSecondDeath() {
    submit(1, ONCE);
    killWorkerOfLast();
    assertThat(markOfNew(ONCE)).isNull();
    killWorkerOfLast();

    assertThat(markOfNew(ONCE)).isEqualTo(Suspected.ONCE);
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
  void taskIsGivenUpAfterTwoWorkersHaveDiedWhileTheyRanIt() {
    submit(1, Options.DEFAULT);
    killWorkerOfLast();
    reportForLast("");
    killWorkerOfLast();

    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            TaskOutcome.Failed.class,
            failed -> assertThat(failed.cause()).isInstanceOf(RuntimeFailure.NodesDied.class));
  }
}
