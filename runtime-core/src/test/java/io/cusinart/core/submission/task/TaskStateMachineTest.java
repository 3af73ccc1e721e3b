package io.cusinart.core.submission.task;

import static io.cusinart.core.submission.task.TaskEvents.endAttempt;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TaskStateMachineTest {

  private static final NodeId NODE_A = new NodeId("a");
  private static final NodeId NODE_B = new NodeId("b");
  private static final long A = 1;
  private static final long B = 2;
  private static final AttemptResult RETURNED = new AttemptResult.Returned();
  private static final AttemptResult FULL =
      new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofSeconds(3));
  private static final TaskAction COMPLETED = new TaskAction.End(new TaskOutcome.Completed());
  private static final TaskAction WAIT = new TaskAction.Wait();
  private static final TaskAction DROP = new TaskAction.Drop();

  private final TaskStateMachine machine =
      new TaskStateMachine(Options.DEFAULT.withDelivery(Delivery.atLeastOnce(2)));

  private static TaskAction unknown(String detail) {
    return new TaskAction.End(new TaskOutcome.Unknown(detail));
  }

  @Test
  void firstAttemptMayBePlacedOnAnyNode() {
    assertThat(machine.placeFirstAttempt()).isEqualTo(new TaskAction.Dispatch(1, Set.of()));
  }

  @Test
  void oneOrderlyStopOfEachWorkerUsesUpNoAttempt() {
    machine.attemptPlaced(NODE_A, A);
    endAttempt(machine, 1, A, new AttemptResult.GivenUp(true));
    machine.nodeDraining(A);
    machine.attemptPlaced(NODE_B, B);
    machine.nodeDraining(B);
    assertThat(endAttempt(machine, 2, B, new AttemptResult.GivenUp(true)))
        .isEqualTo(new TaskAction.Dispatch(3, Set.of(A, B)));

    machine.attemptPlaced(new NodeId("c"), 3);
    machine.nodeDraining(3);
    assertThat(machine.nodeGone(3)).isInstanceOf(TaskAction.Dispatch.class);

    machine.attemptPlaced(NODE_B, 4);
    assertThat(machine.attemptMissing(4, 4)).isInstanceOf(TaskAction.Dispatch.class);
    machine.attemptPlaced(NODE_A, 5);
    assertThat(machine.nodeGone(5)).isEqualTo(unknown("attempt 5 was lost with node a"));
  }

  @ParameterizedTest
  @CsvSource({"false, 4, restarted or stopped", "true, 2, has called System.exit"})
  void taskThatStopsItsWorkersIsGivenUp(boolean byExit, int starts, String reason) {
    TaskAction next = machine.placeFirstAttempt();
    for (int number = 1; number <= starts; number++) {
      assertThat(next).isInstanceOf(TaskAction.Dispatch.class);
      machine.attemptPlaced(number % 2 == 0 ? NODE_A : NODE_B, number);
      if (byExit) {
        machine.nodeExits(number);
      }
      machine.nodeDraining(number);
      next = endAttempt(machine, number, number, new AttemptResult.GivenUp(true));
    }

    assertThat(next).isInstanceOf(TaskAction.End.class).asString().contains(reason);
  }

  @Test
  void taskWithoutAnEligibleNodeIsRejected() {
    assertThat(machine.noNodeFound("nobody is up", false))
        .isEqualTo(
            new TaskAction.End(
                new TaskOutcome.Rejected(
                    Outcome.Reason.NO_ELIGIBLE_NODE, "nobody is up", Duration.ofSeconds(1))));
  }

  @Test
  void unsentTaskIsRejectedWhenItsSubmitterLeaves() {
    assertThat(machine.submitterRemoved("gone"))
        .isEqualTo(
            new TaskAction.End(
                new TaskOutcome.Rejected(
                    Outcome.Reason.SHUTTING_DOWN, "gone", Duration.ofSeconds(1))));
    assertThat(machine.submitterRemoved("gone")).isEqualTo(WAIT);
  }

  @Nested
  class WhileItRunsOnA {

    {
      machine.placeFirstAttempt();
      machine.attemptPlaced(NODE_A, A);
    }

    @Test
    void resultCompletesATask() {
      assertThat(endAttempt(machine, 1, A, RETURNED)).isEqualTo(COMPLETED);
      assertThat(machine.receipt())
          .containsExactly(
              new Receipt.Attempt(
                  1, NODE_A, A, Duration.ofNanos(5), Duration.ofNanos(7), Receipt.End.COMPLETED));
    }

    @Test
    void failureOfTheBodyEndsATask() {
      var cause = new RuntimeFailure.Invalid("bad");

      assertThat(endAttempt(machine, 1, A, new AttemptResult.Failed(cause)))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Failed(cause)));
    }

    @Test
    void secondResultIsDropped() {
      endAttempt(machine, 1, A, RETURNED);

      assertThat(endAttempt(machine, 1, A, RETURNED)).isEqualTo(DROP);
    }

    @Test
    void replyOfAnotherIncarnationOrAttemptIsDropped() {
      assertThat(endAttempt(machine, 1, B, RETURNED)).isEqualTo(DROP);
      assertThat(endAttempt(machine, 2, A, RETURNED)).isEqualTo(DROP);
      assertThat(endAttempt(machine, 0, A, RETURNED)).isEqualTo(DROP);
    }

    @Test
    void suspicionOfItsNodeSendsATaskElsewhere() {
      assertThat(machine.nodeSuspected(A)).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
    }

    @Test
    void suspicionOfAnotherNodeDoesNotMoveATask() {
      assertThat(machine.nodeSuspected(B)).isEqualTo(WAIT);
      assertThat(machine.nodeGone(B)).isEqualTo(WAIT);
    }

    @Test
    void lossOfItsNodeSendsATaskElsewhere() {
      assertThat(machine.nodeGone(A)).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
    }

    @Test
    void sentTaskEndsUnknownWhenItsSubmitterLeaves() {
      assertThat(machine.submitterRemoved("gone")).isEqualTo(unknown("gone"));
      assertThat(endAttempt(machine, 1, A, RETURNED)).isEqualTo(DROP);
    }

    @Test
    void cancelIsConfirmedByTheNode() {
      assertThat(machine.cancel(Outcome.Cause.CALLER)).isInstanceOf(TaskAction.Revoke.class);
      assertThat(endAttempt(machine, 1, A, new AttemptResult.GivenUp(true)))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Cancelled(true, Outcome.Cause.CALLER)));
    }

    @Test
    void resultThatArrivesBeforeTheCancelIsConfirmedWins() {
      machine.cancel(Outcome.Cause.DEADLINE);

      assertThat(endAttempt(machine, 1, A, RETURNED)).isEqualTo(COMPLETED);
    }

    @Test
    void unconfirmedCancelEndsUnknown() {
      machine.cancel(Outcome.Cause.DEADLINE);

      assertThat(machine.cancelGraceExpired())
          .isEqualTo(
              unknown(
                  "cancelled by DEADLINE, but a did not confirm it in time; allow more time with Options.withTimeout"));
    }

    @Test
    void cancelledTaskEndsUnknownWhenItsNodeDies() {
      machine.cancel(Outcome.Cause.CALLER);

      assertThat(machine.nodeGone(A))
          .isEqualTo(unknown("cancelled by CALLER; attempt 1 was lost with node a"));
    }

    @Test
    void rejectedAttemptIsPlacedElsewhereAndDoesNotCount() {
      assertThat(endAttempt(machine, 1, A, FULL)).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
      machine.attemptPlaced(NODE_B, B);
      assertThat(machine.nodeGone(B)).isEqualTo(new TaskAction.Dispatch(3, Set.of(A, B)));
    }

    @Test
    void rejectionByTheLastNodeRejectsTheTask() {
      endAttempt(machine, 1, A, FULL);

      assertThat(machine.attemptPlaced(NODE_A, A))
          .isEqualTo(
              new TaskAction.End(
                  new TaskOutcome.Rejected(
                      Outcome.Reason.QUEUE_FULL, "full", Duration.ofSeconds(3))));
    }

    @Test
    void attemptReturnedByADrainingNodeDoesNotCount() {
      assertThat(endAttempt(machine, 1, A, new AttemptResult.GivenUp(false)))
          .isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
      machine.attemptPlaced(NODE_B, B);
      assertThat(machine.nodeGone(B)).isInstanceOf(TaskAction.Dispatch.class);
    }
  }

  @Nested
  class AfterItMovedFromASuspectedNode {

    @Test
    void lossOfTheSecondAttemptStartsAThirdIfAllowed() {
      var three = new TaskStateMachine(Options.DEFAULT.withDelivery(Delivery.atLeastOnce(3)));
      three.placeFirstAttempt();
      three.attemptPlaced(NODE_A, A);
      three.nodeSuspected(A);
      three.attemptPlaced(NODE_B, B);

      assertThat(three.nodeGone(B)).isEqualTo(new TaskAction.Dispatch(3, Set.of(A, B)));
    }

    @Test
    void suspectedNodeMayAbandonItsAttemptWhileTheOtherRuns() {
      assertThat(endAttempt(machine, 1, A, new AttemptResult.GivenUp(true))).isEqualTo(WAIT);
      assertThat(endAttempt(machine, 2, B, RETURNED)).isEqualTo(COMPLETED);
    }

    @Test
    void bothAttemptsAreOutstandingAfterASuspicion() {
      assertThat(machine.outstanding()).extracting(Attempt::number).containsExactly(1, 2);
    }

    {
      machine.placeFirstAttempt();
      machine.attemptPlaced(NODE_A, A);
      machine.nodeSuspected(A);
      machine.attemptPlaced(NODE_B, B);
    }

    @Test
    void firstOfTwoResultsWins() {
      assertThat(endAttempt(machine, 1, A, RETURNED)).isEqualTo(COMPLETED);
      assertThat(endAttempt(machine, 2, B, RETURNED)).isEqualTo(DROP);
    }

    @Test
    void replyOfAFencedNodeIsDropped() {
      machine.nodeGone(A);

      assertThat(endAttempt(machine, 1, A, RETURNED)).isEqualTo(DROP);
      assertThat(endAttempt(machine, 2, B, RETURNED)).isEqualTo(COMPLETED);
    }

    @Test
    void taskWithoutAttemptsLeftWaitsForOutstandingOnes() {
      assertThat(machine.nodeSuspected(B)).isEqualTo(WAIT);
      assertThat(machine.nodeGone(A)).isEqualTo(WAIT);
      assertThat(endAttempt(machine, 2, B, RETURNED)).isEqualTo(COMPLETED);
    }

    @Test
    void taskEndsUnknownWhenAllAttemptsAreLost() {
      machine.attemptMissing(1, A);

      assertThat(machine.nodeGone(B)).isEqualTo(unknown("attempt 2 was lost with node b"));
    }
  }

  @Nested
  class WithoutANodeForItsSecondAttempt {

    {
      machine.placeFirstAttempt();
      machine.attemptPlaced(NODE_A, A);
      machine.nodeGone(A);
    }

    @Test
    void taskWaitsForTheClusterToChange() {
      assertThat(machine.noNodeFound("nobody is up", false)).isEqualTo(WAIT);
      assertThat(machine.state()).isEqualTo("waiting");
      assertThat(machine.retryPlacement()).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
    }

    @Test
    void waitingTaskEndsUnknownAtItsDeadline() {
      machine.noNodeFound("nobody is up", false);

      assertThat(machine.cancel(Outcome.Cause.DEADLINE))
          .isEqualTo(
              unknown(
                  "cancelled by DEADLINE; attempt 1 was lost with node a; allow more time with Options.withTimeout"));
    }
  }

  @Nested
  class WithNoOtherNodeThanTheSuspectedOne {

    {
      machine.placeFirstAttempt();
      machine.attemptPlaced(NODE_A, A);
      machine.nodeSuspected(A);
      machine.noNodeFound("nobody is up", false);
    }

    @Test
    void taskContinuesOnANodeThatIsTrustedAgain() {
      assertThat(machine.nodeTrusted(A)).isEqualTo(WAIT);
      assertThat(machine.retryPlacement()).isEqualTo(WAIT);
      assertThat(machine.state()).isEqualTo("running");
      assertThat(endAttempt(machine, 1, A, RETURNED)).isEqualTo(COMPLETED);
    }

    @Test
    void taskIsSentElsewhereWhenAnotherNodeAppearsFirst() {
      assertThat(machine.retryPlacement()).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
    }
  }

  @Nested
  class WhenMessagesAreLost {

    {
      machine.placeFirstAttempt();
      machine.attemptPlaced(NODE_A, A);
    }

    @Test
    void missingAttemptIsSentAgain() {
      assertThat(machine.attemptMissing(1, A)).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
    }

    @Test
    void completedAttemptIsNotMissing() {
      endAttempt(machine, 1, A, RETURNED);

      assertThat(machine.attemptMissing(1, A)).isEqualTo(WAIT);
    }

    @Test
    void cancelledTaskWithAMissingAttemptEndsUnknown() {
      machine.cancel(Outcome.Cause.CALLER);

      assertThat(machine.attemptMissing(1, A))
          .isEqualTo(
              unknown("cancelled by CALLER; attempt 1 was lost on its way to or from node a"));
    }

    @Test
    void missingAttemptOfAnAtMostOnceTaskEndsUnknown() {
      var once = new TaskStateMachine(Options.DEFAULT.withDelivery(Delivery.atMostOnce()));
      once.placeFirstAttempt();
      once.attemptPlaced(NODE_A, A);

      assertThat(once.attemptMissing(1, A))
          .isEqualTo(unknown("attempt 1 was lost on its way to or from node a"));
    }
  }

  @Nested
  class AtMostOnce {

    private final TaskStateMachine once =
        new TaskStateMachine(Options.DEFAULT.withDelivery(Delivery.atMostOnce()));

    {
      once.placeFirstAttempt();
      once.attemptPlaced(NODE_A, A);
    }

    @Test
    void suspicionDoesNotMoveAnAtMostOnceTask() {
      assertThat(once.nodeSuspected(A)).isEqualTo(WAIT);
      assertThat(endAttempt(once, 1, A, RETURNED)).isEqualTo(COMPLETED);
    }

    @Test
    void lossOfItsNodeEndsAnAtMostOnceTaskUnknown() {
      assertThat(once.nodeGone(A)).isEqualTo(unknown("attempt 1 was lost with node a"));
    }

    @Test
    void lossInARestartSaysSo() {
      once.nodeDraining(A);

      assertThat(once.nodeGone(A).toString()).contains("with node a, which was restarted");
    }

    @Test
    void interruptInARestartSaysSo() {
      once.nodeDraining(A);

      assertThat(endAttempt(once, 1, A, new AttemptResult.GivenUp(true)).toString())
          .contains("with node a, which was restarted");
    }

    @Test
    void rejectedAtMostOnceTaskIsSentElsewhere() {
      assertThat(endAttempt(once, 1, A, FULL)).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
    }
  }
}
