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
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Retries of failures, hedges, node deaths and full queues in the state machine of a task. */
final class TaskStateMachineOptionsTest {

  private static final long A = 1;
  private static final long B = 2;
  private static final long C = 3;
  private static final TaskAction WAIT = new TaskAction.Wait();
  private static final AttemptResult RETURNED = new AttemptResult.Returned();

  private static RuntimeFailure thrown(String message) {
    return new RuntimeFailure.ComputationFailed(new NodeId("a"), "T", message, "");
  }

  private static TaskStateMachine runningOnA(Options options) {
    var machine = new TaskStateMachine(options);
    machine.placeFirstAttempt();
    attemptPlaced(machine, A);
    return machine;
  }

  private static TaskAction attemptPlaced(TaskStateMachine machine, long incarnation) {
    return machine.attemptPlaced(new NodeId("n" + incarnation), incarnation);
  }

  private static TaskAction refusedAfter(
      TaskStateMachine machine, int attempt, long node, Duration retryAfter) {
    return endAttempt(
        machine,
        attempt,
        node,
        new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", retryAfter));
  }

  @Nested
  class WithAMissingService {

    private final RuntimeFailure cause = thrown("no service");
    private final AttemptResult missing = new AttemptResult.Failed(cause, 1, true);
    private final TaskAction failed = new TaskAction.End(new TaskOutcome.Failed(cause));
    private final TaskStateMachine machine =
        runningOnA(Options.DEFAULT.withDelivery(Delivery.atLeastOnce(2)));

    @Test
    void everyNodeIsTriedOnceWithoutUsingUpAttempts() {
      assertThat(endAttempt(machine, 1, A, missing))
          .isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
      attemptPlaced(machine, B);
      endAttempt(machine, 2, B, missing);
      attemptPlaced(machine, C);

      assertThat(endAttempt(machine, 3, C, missing))
          .isEqualTo(new TaskAction.Dispatch(4, Set.of(A, B, C)));
      assertThat(attemptPlaced(machine, A)).isEqualTo(failed);
    }

    @Test
    void taskWaitsForANodeThatIsOnlyFull() {
      endAttempt(machine, 1, A, missing);
      attemptPlaced(machine, B);
      refusedAfter(machine, 2, B, Duration.ofSeconds(1));

      assertThat(attemptPlaced(machine, A)).isEqualTo(WAIT);
      assertThat(machine.retryPlacement()).isEqualTo(new TaskAction.Dispatch(3, Set.of(A)));
    }

    @Test
    void nodeWithAnotherFailureIsTriedAgainWithinTheLimit() {
      var unavailable = new AttemptResult.Failed(cause, 5);
      endAttempt(machine, 1, A, missing);
      attemptPlaced(machine, B);
      endAttempt(machine, 2, B, unavailable);

      assertThat(machine.resumeAfterPause()).isEqualTo(new TaskAction.Dispatch(3, Set.of(A)));
      assertThat(attemptPlaced(machine, B)).isEqualTo(new TaskAction.Send());
      assertThat(endAttempt(machine, 3, B, unavailable)).isEqualTo(failed);
    }

    @Test
    void taskThatMayStartOnlyOnceFailsAtOnce() {
      for (Delivery once : List.of(Delivery.atMostOnce(), Delivery.atLeastOnce(1))) {
        assertThat(endAttempt(runningOnA(Options.DEFAULT.withDelivery(once)), 1, A, missing))
            .isEqualTo(failed);
      }
    }
  }

  @Nested
  class WithRetryOfFailures {

    private final RuntimeFailure first = thrown("first");
    private final RuntimeFailure second = thrown("second");
    private final TaskStateMachine machine =
        runningOnA(Options.DEFAULT.withRetryOfFailures().withDelivery(Delivery.atLeastOnce(2)));

    @Test
    void failedTaskIsSentElsewhereAfterAPause() {
      assertThat(endAttempt(machine, 1, A, new AttemptResult.Failed(first)))
          .isEqualTo(new TaskAction.Pause(1, first.getMessage()));
      assertThat(machine.state()).isEqualTo("waiting");
      // Fails if a change of the cluster ends the pause.
      assertThat(machine.retryPlacement()).isEqualTo(WAIT);
      assertThat(machine.resumeAfterPause()).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
    }

    // Fails if the attempts are not counted.
    @Test
    void lastFailureIsTheOutcomeAndTheReceiptShowsAllAttempts() {
      endAttempt(machine, 1, A, new AttemptResult.Failed(first));
      machine.resumeAfterPause();
      attemptPlaced(machine, B);

      assertThat(endAttempt(machine, 2, B, new AttemptResult.Failed(second)))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Failed(second)));
      assertThat(machine.receipt())
          .extracting(Receipt.Attempt::end)
          .containsExactly(Receipt.End.FAILED, Receipt.End.FAILED);
    }

    // Fails if every failure is retried: this one would recur until no attempts are left.
    @Test
    void taskThatCannotBeDecodedIsNotRetried() {
      var cause = new RuntimeFailure.Invalid("cannot be read there");

      assertThat(endAttempt(machine, 1, A, new AttemptResult.Failed(cause)))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Failed(cause)));
    }

    @Test
    void taskCancelledDuringItsPauseEndsCancelled() {
      endAttempt(machine, 1, A, new AttemptResult.Failed(first));

      assertThat(machine.cancel(Outcome.Cause.CALLER))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Cancelled(true, Outcome.Cause.CALLER)));
    }

    @Test
    void taskWhoseDeadlinePassesDuringItsPauseEndsWithItsFailure() {
      endAttempt(machine, 1, A, new AttemptResult.Failed(first));

      assertThat(machine.cancel(Outcome.Cause.DEADLINE))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Failed(first)));
    }

    @Test
    void failureAfterACancelEndsTheTask() {
      machine.cancel(Outcome.Cause.CALLER);

      assertThat(endAttempt(machine, 1, A, new AttemptResult.Failed(first)))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Failed(first)));
    }

    // Fails if an older failure hides that the result of the last attempt is unknown.
    @Test
    void lossAfterAFailureEndsUnknown() {
      endAttempt(machine, 1, A, new AttemptResult.Failed(first));
      machine.resumeAfterPause();
      attemptPlaced(machine, B);

      assertThat(machine.nodeGone(B))
          .isEqualTo(
              new TaskAction.End(new TaskOutcome.Unknown("attempt 2 was lost with node n2")));
    }

    @Test
    void failureEndsATaskWithoutRetries() {
      var once = runningOnA(Options.DEFAULT);

      assertThat(endAttempt(once, 1, A, new AttemptResult.Failed(first)))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Failed(first)));
    }
  }

  @Nested
  class WithHedging {

    private final TaskStateMachine machine = runningOnA(Options.DEFAULT.withHedging());

    @Test
    void hedgeRunsOnAnotherNodeAndTheFirstResultWins() {
      assertThat(machine.startHedge()).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
      assertThat(attemptPlaced(machine, B)).isEqualTo(new TaskAction.Send());
      assertThat(endAttempt(machine, 2, B, RETURNED))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Completed()));
      assertThat(machine.outstanding()).extracting(Attempt::incarnation).containsExactly(A);
    }

    @Test
    void aHedgeThatFailsIsRetriedWhileTheFirstAttemptHangs() {
      TaskStateMachine retrying = runningOnA(Options.DEFAULT.withHedging().withRetryOfFailures());
      retrying.startHedge();
      attemptPlaced(retrying, B);
      var cause = new RuntimeFailure.ComputationFailed(new NodeId("b"), "T", "no file", "");
      endAttempt(retrying, 2, B, new AttemptResult.Failed(cause));

      assertThat(retrying.startHedge()).isEqualTo(new TaskAction.Dispatch(3, Set.of(A, B)));
    }

    // Fails if a task can have three copies.
    @Test
    void taskHasOnlyOneHedgeAtATime() {
      machine.startHedge();
      attemptPlaced(machine, B);

      assertThat(machine.mayHedge()).isFalse();
      assertThat(machine.startHedge()).isEqualTo(WAIT);
    }

    // Fails if a hedge may run on the node of the first attempt.
    @Test
    void taskIsNotHedgedOnItsOwnNode() {
      machine.startHedge();

      assertThat(attemptPlaced(machine, A)).isEqualTo(WAIT);
      assertThat(machine.receipt()).hasSize(1);
      assertThat(machine.isParked()).isFalse();
    }

    @Test
    void taskKeepsRunningIfThereIsNoNodeForAHedge() {
      machine.startHedge();

      assertThat(machine.noNodeFound("nobody", false)).isEqualTo(WAIT);
      assertThat(machine.isParked()).isFalse();
      assertThat(endAttempt(machine, 1, A, RETURNED))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Completed()));
    }

    @Test
    void suspectedCancelledOrUnhedgedTasksAreNotHedged() {
      machine.nodeSuspected(A);
      assertThat(machine.mayHedge()).isFalse();
      assertThat(runningOnA(Options.DEFAULT).mayHedge()).isFalse();
      TaskStateMachine cancelled = runningOnA(Options.DEFAULT.withHedging());
      cancelled.cancel(Outcome.Cause.CALLER);
      assertThat(cancelled.mayHedge()).isFalse();
    }

    // Fails if a hedge does not count as an attempt.
    @Test
    void hedgeCountsAsAnAttempt() {
      TaskStateMachine two =
          runningOnA(Options.DEFAULT.withHedging().withDelivery(Delivery.atLeastOnce(2)));
      two.startHedge();
      attemptPlaced(two, B);
      two.attemptMissing(1, A);

      assertThat(two.attemptMissing(2, B))
          .isEqualTo(
              new TaskAction.End(
                  new TaskOutcome.Unknown("attempt 2 was lost on its way to or from node n2")));
    }
  }

  @Nested
  class WhenNodesDie {

    private final TaskStateMachine machine =
        runningOnA(Options.DEFAULT.withDelivery(Delivery.atLeastOnce(5)));

    // Fails if deaths are not counted: a third node would be at risk.
    @Test
    void taskIsNotGivenToAThirdNodeAfterTwoDeaths() {
      machine.nodeGone(A);
      attemptPlaced(machine, B);
      machine.bodyStarted(2, B);

      assertThat(machine.nodeGone(B))
          .isInstanceOfSatisfying(
              TaskAction.End.class,
              end ->
                  assertThat(((TaskOutcome.Failed) end.outcome()).cause())
                      .isInstanceOf(RuntimeFailure.NodesDied.class)
                      .hasMessage(
                          "2 nodes died while they had it (n1, n2); a third is not risked; if a JVM has crashed, the log of its node names the report hs_err_pid*.log; `submit --isolate` or DistributedComputation.isolated runs such tasks in child JVMs"));
    }

    // Fails if only confirmed deaths count: a third node would be at risk while the second is
    // merely suspected.
    @Test
    void taskIsNotGivenToAThirdNodeWhileTwoAreSuspected() {
      assertThat(machine.nodeSuspected(A)).isEqualTo(new TaskAction.Dispatch(2, Set.of(A)));
      attemptPlaced(machine, B);
      machine.bodyStarted(2, B);

      assertThat(machine.nodeSuspected(B)).isEqualTo(new TaskAction.Wait());
      assertThat(machine.nodeGone(A)).isEqualTo(new TaskAction.Wait());
      assertThat(machine.nodeGone(B)).isInstanceOf(TaskAction.End.class);
    }

    // Fails if a queued task is blamed: a task in the queues of two nodes that are killed would end
    // as if it had killed them.
    @Test
    void queuedTaskIsNotBlamedForTheDeathOfItsNode() {
      machine.nodeGone(A);
      attemptPlaced(machine, B);

      assertThat(machine.nodeGone(B)).isEqualTo(new TaskAction.Dispatch(3, Set.of(A, B)));
    }

    // Fails if nodes that leave in an orderly way count as deaths.
    @Test
    void taskIsNotBlamedForTheEndOfADrainingNode() {
      machine.nodeDraining(A);
      machine.nodeGone(A);
      attemptPlaced(machine, B);
      machine.bodyStarted(2, B);

      assertThat(machine.nodeGone(B)).isEqualTo(new TaskAction.Dispatch(3, Set.of(A, B)));
    }

    @Test
    void lostReplyDoesNotCountAsANodeDeath() {
      machine.attemptMissing(1, A);
      attemptPlaced(machine, B);

      assertThat(machine.nodeGone(B)).isEqualTo(new TaskAction.Dispatch(3, Set.of(A, B)));
    }

    @Test
    void runningAttemptMayCompleteATaskThatTwoNodesDiedWith() {
      machine.nodeSuspected(A);
      attemptPlaced(machine, B);
      machine.nodeSuspected(B);
      attemptPlaced(machine, C);

      assertThat(machine.nodeGone(A)).isEqualTo(WAIT);
      assertThat(machine.nodeGone(B)).isEqualTo(WAIT);
      assertThat(endAttempt(machine, 3, C, RETURNED))
          .isEqualTo(new TaskAction.End(new TaskOutcome.Completed()));
    }

    // Fails if a waiting task is given to a third node after all.
    @Test
    void waitingTaskIsNotGivenToAThirdNodeAfterTwoDeaths() {
      machine.nodeSuspected(A);
      attemptPlaced(machine, B);
      machine.nodeSuspected(B);
      machine.noNodeFound("nobody", false);
      machine.bodyStarted(2, B);
      machine.nodeGone(A);

      assertThat(machine.nodeGone(B)).isInstanceOf(TaskAction.End.class);
    }
  }

  // Fails if the latest rejection is reported: the first node would accept the task sooner.
  @Test
  void taskRejectedByAllNodesReportsTheShortestRetryAfter() {
    TaskStateMachine machine = runningOnA(Options.DEFAULT);
    refusedAfter(machine, 1, A, Duration.ofMillis(30));
    attemptPlaced(machine, B);
    refusedAfter(machine, 2, B, Duration.ofMillis(90));

    assertThat(machine.noNodeFound("no more", false))
        .isEqualTo(
            new TaskAction.End(
                new TaskOutcome.Rejected(
                    Outcome.Reason.QUEUE_FULL, "full", Duration.ofMillis(30))));
  }

  // Fails if the task is rejected like any other: a map would lose elements while the queues are
  // full.
  @Test
  void taskOfAMapIsPlacedAgainWhenAllQueuesWereFull() {
    var machine = new TaskStateMachine(Options.DEFAULT);
    machine.waitWhenQueuesFull();
    machine.placeFirstAttempt();
    attemptPlaced(machine, A);
    refusedAfter(machine, 1, A, Duration.ofMillis(30));

    assertThat(machine.noNodeFound("no other", false)).isEqualTo(WAIT);
    assertThat(machine.receipt()).isEmpty();
    assertThat(machine.retryPlacement()).isEqualTo(new TaskAction.Dispatch(2, Set.of()));
    attemptPlaced(machine, A);
    assertThat(endAttempt(machine, 2, A, RETURNED)).isInstanceOf(TaskAction.End.class);
    assertThat(machine.receipt()).hasSize(1);
  }

  @Test
  void taskOfAMapIsRejectedForReasonsOtherThanAFullQueue() {
    var machine = new TaskStateMachine(Options.DEFAULT);
    machine.waitWhenQueuesFull();
    machine.placeFirstAttempt();
    attemptPlaced(machine, A);
    var tooLate =
        new AttemptResult.Refused(
            Outcome.Reason.DEADLINE_UNREACHABLE, "late", Duration.ofMillis(1));
    endAttempt(machine, 1, A, tooLate);

    assertThat(machine.noNodeFound("no other", false)).isInstanceOf(TaskAction.End.class);
  }

  // Fails if a task is rejected although its nodes are only suspected.
  @Test
  void newTaskWaitsForSuspectedNodes() {
    var machine = new TaskStateMachine(Options.DEFAULT);
    machine.placeFirstAttempt();

    assertThat(machine.noNodeFound("all are suspected", true)).isEqualTo(WAIT);
    assertThat(machine.retryPlacement()).isEqualTo(new TaskAction.Dispatch(1, Set.of()));
    assertThat(machine.noNodeFound("still", false)).isInstanceOf(TaskAction.End.class);
  }

  @Test
  void sentTaskCanNoLongerBeRejectedByItsSubmitter() {
    assertThat(
            runningOnA(Options.DEFAULT)
                .reject(Outcome.Reason.SHUTTING_DOWN, "closed", Duration.ofSeconds(1)))
        .isEqualTo(WAIT);
  }
}
