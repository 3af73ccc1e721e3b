package io.cusinart.core.submission;

import static io.cusinart.core.submission.TestNodes.worker;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Progress;
import io.cusinart.api.Target;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskOutcome;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PendingTasksTest {

  private static final long A = 1;
  private static final long B = 2;
  private static final int TASKS = 50;

  private final Queue<Request> toA = new ArrayDeque<>();
  private final Queue<Request> toB = new ArrayDeque<>();
  private final KernelSettings kernel = NodeSettings.defaults().kernel();
  private final OutstandingWork outstanding = new OutstandingWork();
  private final ClusterViewBuilder views =
      new ClusterViewBuilder(new NodeId("client"), outstanding);
  private final List<TaskOutcome> outcomes = new ArrayList<>();
  private final PendingTasks submissions =
      new PendingTasks(
          new PendingTasks.Dependencies(
              9,
              kernel.execution(),
              () -> TaskScheduler.create(kernel.scheduling()),
              CostModel.create(kernel.scheduling()),
              outstanding,
              views,
              new RetryBudget(System.nanoTime()),
              TaskStateMachine::new));

  @BeforeEach
  void twoWorkersAreUp() {
    var _ = views.updateNodes(List.of(worker("a", A, NodeState.UP), worker("b", B, NodeState.UP)));
    TestNodes.reportManyThreads(views, A, B);
  }

  private void submit() {
    submit(Options.DEFAULT);
  }

  private void submit(Options options) {
    var task =
        EncodedTask.single("x", Payload.EMPTY, Payload.EMPTY, ComputationCost.UNKNOWN, options);
    submissions.submitOrReject(
        submissions.createTask(task, (outcome, _, _) -> outcomes.add(outcome)));
  }

  private Request.RunTask sentToB() {
    return (Request.RunTask) toB.remove();
  }

  private void onlyBIsThere() {
    var _ = views.updateNodes(List.of(worker("b", B, NodeState.UP)));
    submissions.updateRoutes(new Routes(Map.of(B, TestNodes.recording(toB))));
  }

  // Fails if the reply is handled before the deadline: it would look like the reply of a draining
  // node.
  @Test
  void attemptAbandonedAtItsDeadlineIsCancelledAndNotSentAgain() {
    onlyBIsThere();
    submit(Options.DEFAULT.withTimeout(Duration.ofNanos(1)));
    AttemptKey key = sentToB().key();

    submissions.attemptEnded(key, new AttemptResult.GivenUp(true), new Timing(0, 0), Payload.EMPTY);

    assertThat(outcomes).containsExactly(new TaskOutcome.Cancelled(true, Outcome.Cause.DEADLINE));
  }

  // Fails without status queries: the task would wait until its deadline.
  @Test
  void attemptThatItsNodeDoesNotHaveIsSentAgainAfterAStatusQuery() {
    onlyBIsThere();
    submit();
    AttemptKey key = sentToB().key();

    submissions.sweep(System.nanoTime() + Duration.ofSeconds(6).toNanos());
    assertThat(toB.remove()).isEqualTo(new Request.StatusQuery(List.of(key)));
    submissions.attemptMissing(key);

    assertThat(sentToB().key()).isEqualTo(new AttemptKey(key.task(), 2, B));
    assertThat(outstanding.tasksOn(B)).isEqualTo(1);
  }

  @Test
  void taskStaysOnASuspectedWorkerOnlyWhileTheConnectionIsInterrupted() {
    onlyBIsThere();
    submit();
    AttemptKey first = sentToB().key();
    submissions.updateRoutes(
        new Routes(Map.of(A, TestNodes.recording(toA), B, TestNodes.recording(toB))));
    views.setInterrupted(Set.of(B));
    var _ =
        views.updateNodes(
            List.of(worker("a", A, NodeState.UP), worker("b", B, NodeState.SUSPECTED)));

    submissions.nodeSuspected(B);
    submissions.sweep(System.nanoTime());
    assertThat(toA).noneMatch(Request.RunTask.class::isInstance);
    assertThat(submissions.remainingNanos(first)).isPositive();

    views.setInterrupted(Set.of());
    submissions.sweep(System.nanoTime());
    assertThat(toA).anyMatch(Request.RunTask.class::isInstance);
    assertThat(submissions.remainingNanos(first)).isZero();
  }

  private PendingTask enter() {
    var task =
        EncodedTask.single(
            "x", Payload.EMPTY, Payload.EMPTY, ComputationCost.UNKNOWN, Options.DEFAULT);
    return submissions.createTask(task, (outcome, _, _) -> outcomes.add(outcome));
  }

  /** Fails if a task that was cancelled with its parent is never removed. */
  @Test
  void taskCancelledBeforeSubmissionLeavesNothingBehind() {
    onlyBIsThere();
    PendingTask entry = enter();

    submissions.cancel(entry, Outcome.Cause.CALLER);
    submissions.submit(entry);

    assertThat(outcomes).containsExactly(new TaskOutcome.Cancelled(false, Outcome.Cause.CALLER));
    assertThat(submissions.tasksOut()).isZero();
    assertThat(submissions.listTasks(1)).isEmpty();
    assertThat(toB).isEmpty();
  }

  /** Fails if the subscriber is called on the common pool, which has few threads. */
  @Test
  void progressSubscriberRunsOnAVirtualThread() {
    onlyBIsThere();
    PendingTask entry = enter();
    submissions.submit(entry);
    var virtual = new CompletableFuture<Boolean>();
    entry.subscribe(
        new Flow.Subscriber<>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            virtual.complete(Thread.currentThread().isVirtual());
          }

          @Override
          public void onNext(Progress item) {}

          @Override
          public void onError(Throwable thrown) {}

          @Override
          public void onComplete() {}
        });

    assertThat(virtual).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);
  }

  // Fails if the latest report is shown regardless of its attempt: the second attempt has made no
  // progress.
  @Test
  void progressOfALostAttemptIsNotShown() {
    onlyBIsThere();
    submit();
    AttemptKey key = sentToB().key();
    submissions.progressReported(key, 0.3, "a third", new NodeId("b"));
    assertThat(submissions.listTasks(1))
        .singleElement()
        .satisfies(line -> assertThat(line.progress()).isEqualTo("30 % a third"));

    submissions.attemptMissing(key);

    assertThat(submissions.listTasks(1))
        .singleElement()
        .satisfies(line -> assertThat(line.progress()).isEmpty());
  }

  // Fails if the slower attempt keeps running and occupies its node.
  @Test
  void slowerAttemptIsCancelledWhenTheTaskCompletes() {
    submissions.updateRoutes(
        new Routes(Map.of(A, TestNodes.recording(toA), B, TestNodes.recording(toB))));
    submit(Options.DEFAULT.withTarget(Target.node("b")));
    AttemptKey first = sentToB().key();
    var _ =
        views.updateNodes(
            List.of(worker("b", B, NodeState.SUSPECTED), worker("b", A, NodeState.UP)));
    submissions.nodeSuspected(B);
    AttemptKey second = ((Request.RunTask) toA.remove()).key();

    submissions.attemptEnded(second, new AttemptResult.Returned(), new Timing(1, 1), Payload.EMPTY);

    assertThat(outcomes).containsExactly(new TaskOutcome.Completed());
    assertThat(toB.remove()).isEqualTo(new Request.Cancel(first));
    assertThat(outstanding.tasksOn(A) + outstanding.tasksOn(B)).isZero();
  }

  // Fails if only a change of the cluster causes a new placement: without one, the task would wait
  // until its deadline.
  @Test
  void taskRejectedEverywhereAfterALossIsPlacedAgainLater() {
    onlyBIsThere();
    submit();
    AttemptKey first = sentToB().key();
    submissions.attemptMissing(first);
    submissions.attemptEnded(
        sentToB().key(),
        new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofSeconds(1)),
        new Timing(0, 0),
        Payload.EMPTY);
    assertThat(outcomes).isEmpty();

    submissions.sweep(System.nanoTime() + Duration.ofSeconds(2).toNanos());

    assertThat(sentToB().key().number()).isEqualTo(3);
  }

  // Fails if all placements are kept: each holds a view of the cluster, and such a task can live
  // long.
  @Test
  void placementsKeptOfARepeatedlyRejectedTaskAreLimited() {
    onlyBIsThere();
    submit();
    AttemptKey first = sentToB().key();
    submissions.attemptMissing(first);
    for (int i = 0; i < TASKS; i++) {
      submissions.attemptEnded(
          sentToB().key(),
          new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofSeconds(1)),
          new Timing(0, 0),
          Payload.EMPTY);
      submissions.sweep(System.nanoTime() + Duration.ofSeconds(2).toNanos());
    }

    assertThat(submissions.traceOf(first.task()).orElseThrow().explanation().placements())
        .hasSize(PendingTask.MAX_DECISIONS);
  }

  // Fails if the search ends at a node without an executor: its tasks were rejected.
  @Test
  void nodeWithoutAnExecutorIsPassedOver() {
    submissions.updateRoutes(new Routes(Map.of(B, TestNodes.recording(toB))));

    for (int i = 0; i < TASKS; i++) {
      submit();
    }

    assertThat(outcomes).isEmpty();
    assertThat(toB).hasSize(TASKS);
  }

  // Fails if the task is sent first and abandoned afterwards: its outcome would be unknown.
  @Test
  void taskSubmittedAfterTheNodeLeftIsRejectedAndNotSent() {
    onlyBIsThere();
    submissions.abandonAll("gone");

    submit();

    assertThat(outcomes).singleElement().isInstanceOf(TaskOutcome.Rejected.class);
    assertThat(toB).isEmpty();
  }

  @Test
  void taskIsRejectedWithoutAnyExecutor() {
    submissions.updateRoutes(Routes.NONE);

    submit();

    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            TaskOutcome.Rejected.class,
            rejected -> assertThat(rejected.reason()).isEqualTo(Outcome.Reason.NO_ELIGIBLE_NODE));
  }

  private static final int RESERVE = 2_000;

  private void aAndBAre(NodeState stateOfA, NodeState stateOfB) {
    var _ = views.updateNodes(List.of(worker("a", A, stateOfA), worker("b", B, stateOfB)));
  }

  /**
   * Submits more tasks to B than the budget holds, and suspects B before time adds to the budget.
   */
  private void suspectBWithMoreThanTheReserve() {
    submissions.updateRoutes(new Routes(Map.of(B, TestNodes.recording(toB))));
    // Each task adds a fifth of a token, but no more than the reserve is saved.
    for (int i = 0; i < RESERVE + TASKS; i++) {
      submit();
    }
    submissions.updateRoutes(
        new Routes(Map.of(A, TestNodes.recording(toA), B, TestNodes.recording(toB))));
    toB.clear();
    aAndBAre(NodeState.UP, NodeState.SUSPECTED);
    submissions.nodeSuspected(B);
  }

  // Fails if a suspicion moves all tasks: a flapping connection would double the load.
  @Test
  void tasksStayOnASuspectedNodeUntilThereIsBudgetToMoveThem() {
    suspectBWithMoreThanTheReserve();
    int moved = toA.size();
    assertThat(moved).isBetween(RESERVE, RESERVE + TASKS - 1);

    // Time adds twenty tokens per second.
    Awaitility.await()
        .atMost(Duration.ofSeconds(10))
        .until(() -> {
          submissions.sweep(System.nanoTime());
          return toA.size() == RESERVE + TASKS;
        });
    submissions.sweep(System.nanoTime());
    assertThat(toA).hasSize(RESERVE + TASKS).allMatch(Request.RunTask.class::isInstance);
    assertThat(outstanding.tasksOn(B)).isZero();
  }

  // Fails if postponed tasks move although their node is trusted again.
  @Test
  void postponedTasksStayOnANodeThatIsTrustedAgain() {
    suspectBWithMoreThanTheReserve();
    int moved = toA.size();
    aAndBAre(NodeState.UP, NodeState.UP);
    submissions.nodeTrusted(B);

    Awaitility.await()
        .during(Duration.ofMillis(300))
        .until(() -> {
          submissions.sweep(System.nanoTime());
          return toA.size() == moved;
        });
  }

  // Fails if replacing a lost attempt needs a token.
  @Test
  void tasksOfARemovedNodeMoveWithoutBudget() {
    suspectBWithMoreThanTheReserve();

    submissions.nodeGone(B);

    assertThat(toA).hasSize(RESERVE + TASKS);
  }

  // Fails if the suspicion of another node clears a postponed move.
  @Test
  void suspicionOfAnotherNodeKeepsPostponedMoves() {
    suspectBWithMoreThanTheReserve();
    submissions.nodeSuspected(A + B);

    Awaitility.await()
        .atMost(Duration.ofSeconds(10))
        .until(() -> {
          submissions.sweep(System.nanoTime());
          return toA.size() == RESERVE + TASKS;
        });
  }

  private static final ExecutorRoute TAKES_NOTHING =
      new ExecutorRoute() {
        @Override
        public boolean accepts(int bytes) {
          return false;
        }

        @Override
        public void send(Request request) {
          throw new AssertionError("it takes nothing");
        }
      };

  @Test
  void taskTooLargeForEveryRouteIsRejectedWithItsSize() {
    submissions.updateRoutes(new Routes(Map.of(A, TAKES_NOTHING, B, TAKES_NOTHING)));
    var big = new Payload(new byte[300_000]);
    var task =
        EncodedTask.single("x", Payload.EMPTY, big, ComputationCost.UNKNOWN, Options.DEFAULT);

    submissions.submitOrReject(
        submissions.createTask(task, (outcome, _, _) -> outcomes.add(outcome)));

    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            TaskOutcome.Rejected.class,
            rejected ->
                assertThat(rejected.detail())
                    .matches("no route to node [ab]: it accepts no task of 300000 bytes now"));
  }
}
