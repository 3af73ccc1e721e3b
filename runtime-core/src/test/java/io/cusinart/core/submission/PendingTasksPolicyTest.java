package io.cusinart.core.submission;

import static io.cusinart.core.submission.TestNodes.worker;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskOutcome;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Hedges, retries, node deaths, deadlines and waiting, with two workers and no network. */
final class PendingTasksPolicyTest {

  private static final long A = 1;
  private static final long B = 2;
  private static final Timing TIMING = new Timing(1, 1_000_000);
  private static final Duration LATER = Duration.ofSeconds(3);

  private final List<Request> sent = new ArrayList<>();
  private final KernelSettings kernel = NodeSettings.defaults().kernel();
  private final OutstandingWork outstanding = new OutstandingWork();
  private final ClusterViewBuilder views =
      new ClusterViewBuilder(new NodeId("client"), outstanding);
  private final CostModel costs = CostModel.create(kernel.scheduling());
  private final List<TaskOutcome> outcomes = new ArrayList<>();
  private final List<Receipt> receipts = new ArrayList<>();
  private Runnable whilePlacing = () -> {};
  private final PendingTasks submissions =
      new PendingTasks(
          new PendingTasks.Dependencies(
              9,
              kernel.execution(),
              this::scheduler,
              costs,
              outstanding,
              views,
              new RetryBudget(System.nanoTime()),
              TaskStateMachine::new));

  @BeforeEach
  void twoWorkersAreUp() {
    states(NodeState.UP, NodeState.UP);
    submissions.updateRoutes(
        new Routes(Map.of(A, TestNodes.recording(sent), B, TestNodes.recording(sent))));
  }

  /** Called during a placement, after the view has been read. */
  private TaskScheduler scheduler() {
    whilePlacing.run();
    return TaskScheduler.create(kernel.scheduling());
  }

  private void states(NodeState ofA, NodeState ofB) {
    var _ = views.updateNodes(List.of(worker("a", A, ofA), worker("b", B, ofB)));
  }

  private static EncodedTask task(ComputationCost cost, Options options) {
    return EncodedTask.single("x", Payload.EMPTY, Payload.EMPTY, cost, options);
  }

  private void ended(TaskOutcome outcome, Payload result, Receipt receipt) {
    outcomes.add(outcome);
    receipts.add(receipt);
  }

  private void submit(ComputationCost cost, Options options) {
    submissions.submitOrReject(submissions.createTask(task(cost, options), this::ended));
  }

  private void sweepLater() {
    submissions.sweep(System.nanoTime() + LATER.toNanos());
  }

  private AttemptKey sentAs(int place) {
    return ((Request.RunTask) sent.get(place)).key();
  }

  private void answer(AttemptKey key, AttemptResult answer) {
    submissions.attemptEnded(key, answer, TIMING, Payload.EMPTY);
  }

  // Fails without hedging, and if the slower attempt is not cancelled.
  @Test
  void lateTaskIsHedgedOnAnotherNodeAndTheFirstResultWins() {
    submit(ComputationCost.LIGHT, Options.DEFAULT.withHedging());
    submissions.sweep(System.nanoTime());
    assertThat(sent).as("not late yet").hasSize(1);

    sweepLater();
    sweepLater();

    assertThat(sent).hasSize(2);
    assertThat(sentAs(1).incarnation()).isNotEqualTo(sentAs(0).incarnation());
    answer(sentAs(1), new AttemptResult.Returned());
    assertThat(outcomes).containsExactly(new TaskOutcome.Completed());
    assertThat(sent.getLast()).isEqualTo(new Request.Cancel(sentAs(0)));
    assertThat(receipts.getFirst().attempts())
        .extracting(Receipt.Attempt::end)
        .containsExactly(Receipt.End.OPEN, Receipt.End.COMPLETED);
    assertThat(outstanding.tasksOn(A) + outstanding.tasksOn(B)).isZero();
    assertThat(submissions.hedges()).isEqualTo(1);
  }

  // Fails if a guessed run time makes tasks late.
  @Test
  void taskOfUnknownCostIsNeverHedged() {
    submit(ComputationCost.UNKNOWN, Options.DEFAULT.withHedging());

    sweepLater();

    assertThat(sent).hasSize(1);
  }

  // Fails without a budget: every task of a slow node would run twice.
  @Test
  void hedgesAreLimitedByTheirBudget() {
    TestNodes.reportManyThreads(views, A, B);
    int tasks = 1_000;
    for (int i = 0; i < tasks; i++) {
      submit(ComputationCost.LIGHT, Options.DEFAULT.withHedging().withTimeout(Duration.ofDays(1)));
    }

    submissions.sweep(System.nanoTime() + Duration.ofHours(1).toNanos());

    // Only the reserve is available, since all tasks were submitted before any was late.
    assertThat(sent.stream().filter(Request.RunTask.class::isInstance)).hasSize(tasks + 10);
    assertThat(submissions.hedges()).isEqualTo(10);
  }

  // Fails if the backoff never ends.
  @Test
  void taskWhoseBodyThrewIsRetriedElsewhereAfterABackoff() {
    submit(ComputationCost.UNKNOWN, Options.DEFAULT.withRetryOfFailures());
    var thrown = new RuntimeFailure.ComputationFailed(new NodeId("a"), "T", "no", "");

    answer(sentAs(0), new AttemptResult.Failed(thrown));
    assertThat(sent).as("still in its pause").hasSize(1);
    sweepLater();

    assertThat(sent).hasSize(2);
    assertThat(sentAs(1).incarnation()).isNotEqualTo(sentAs(0).incarnation());
    answer(sentAs(1), new AttemptResult.Failed(thrown));
    sweepLater();
    answer(sentAs(2), new AttemptResult.Failed(thrown));
    assertThat(outcomes).containsExactly(new TaskOutcome.Failed(thrown));
    assertThat(receipts.getFirst().attempts())
        .extracting(Receipt.Attempt::end)
        .containsOnly(Receipt.End.FAILED)
        .hasSize(3);
  }

  @Test
  void taskThatTwoNodesDiedWithIsNotSentAgain() {
    submit(ComputationCost.UNKNOWN, Options.DEFAULT.withDelivery(Delivery.atLeastOnce(9)));

    submissions.nodeGone(sentAs(0).incarnation());
    submissions.progressReported(sentAs(1), 0, "", new NodeId("x"));
    submissions.nodeGone(sentAs(1).incarnation());

    assertThat(sent).hasSize(2);
    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            TaskOutcome.Failed.class,
            failed -> assertThat(failed.cause()).isInstanceOf(RuntimeFailure.NodesDied.class));
  }

  // Fails if a declared cost, which may be wrong by any factor, rejects tasks.
  @Test
  void declaredCostRejectsNoTask() {
    submit(ComputationCost.HEAVY, Options.DEFAULT.withTimeout(Duration.ofSeconds(1)));

    assertThat(sent).hasSize(1);
  }

  @Test
  void taskWhoseMeasuredRunTimeExceedsItsDeadlineIsRejectedAtOnce() {
    for (int i = 0; i < 5; i++) {
      costs.observe("x", 0, ComputationCost.UNKNOWN, A, Duration.ofSeconds(2).toNanos());
    }
    submit(ComputationCost.UNKNOWN, Options.DEFAULT.withTimeout(Duration.ofMillis(100)));

    assertThat(sent).isEmpty();
    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            TaskOutcome.Rejected.class,
            rejected -> {
              assertThat(rejected.reason()).isEqualTo(Outcome.Reason.DEADLINE_UNREACHABLE);
              assertThat(rejected.detail()).contains("took at least", "are left; allow more time");
            });
    assertThat(receipts.getFirst().attempts()).isEmpty();
  }

  // Fails if a guess rejects tasks: a computation that takes a microsecond would never run.
  @Test
  void guessedRunTimeRejectsNoTask() {
    submit(ComputationCost.UNKNOWN, Options.DEFAULT.withTimeout(Duration.ofMillis(1)));

    assertThat(sent).hasSize(1);
  }

  /** A client whose process was paused suspects all workers. Fails if it rejects tasks then. */
  @Test
  void taskWaitsWhileAllWorkersAreSuspected() {
    states(NodeState.SUSPECTED, NodeState.SUSPECTED);
    submit(ComputationCost.UNKNOWN, Options.DEFAULT);
    assertThat(sent).isEmpty();
    assertThat(outcomes).isEmpty();

    states(NodeState.UP, NodeState.SUSPECTED);
    submissions.clusterChanged();

    assertThat(sentAs(0).incarnation()).isEqualTo(A);
    answer(sentAs(0), new AttemptResult.Returned());
    assertThat(outcomes).containsExactly(new TaskOutcome.Completed());
  }

  /** Fails if the first task of a cluster that has just started is rejected. */
  @Test
  void taskWaitsWhileAllWorkersAreJoining() {
    states(NodeState.JOINING, NodeState.JOINING);
    submit(ComputationCost.UNKNOWN, Options.DEFAULT);
    assertThat(outcomes).isEmpty();

    states(NodeState.JOINING, NodeState.UP);
    submissions.clusterChanged();

    assertThat(sentAs(0).incarnation()).isEqualTo(B);
  }

  /**
   * Fails if the view is read twice: the worker is no longer joining at the second read, and the
   * task was rejected.
   */
  @Test
  void workerThatComesUpDuringAPlacementIsNotMissed() {
    states(NodeState.DOWN, NodeState.JOINING);
    whilePlacing = () -> states(NodeState.DOWN, NodeState.UP);
    submit(ComputationCost.UNKNOWN, Options.DEFAULT);
    assertThat(outcomes).isEmpty();

    submissions.clusterChanged();

    assertThat(sentAs(0).incarnation()).isEqualTo(B);
  }

  @Test
  void taskWhoseTargetMatchesNoNodeIsRejectedEvenIfNodesAreSuspected() {
    states(NodeState.SUSPECTED, NodeState.SUSPECTED);
    submit(ComputationCost.UNKNOWN, Options.DEFAULT.withTarget(Target.label("gpu")));

    assertThat(outcomes).singleElement().isInstanceOf(TaskOutcome.Rejected.class);
  }

  // Fails if the task waits until its deadline.
  @Test
  void taskIsRejectedAfterWaitingTenSecondsForItsFirstNode() {
    states(NodeState.SUSPECTED, NodeState.SUSPECTED);
    var task = task(ComputationCost.UNKNOWN, Options.DEFAULT);
    long longAgo = System.nanoTime() - Duration.ofSeconds(11).toNanos();
    submissions.submitOrReject(
        new PendingTask(
            new TaskId(9, 1),
            task,
            PendingTask.Terms.PLAIN,
            new TaskStateMachine(task.options()),
            this::ended,
            longAgo));

    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            TaskOutcome.Rejected.class,
            rejected -> assertThat(rejected.reason()).isEqualTo(Outcome.Reason.NO_ELIGIBLE_NODE));
  }

  @Test
  void rejectionByFullNodesHasTheShortestRetryAfter() {
    submit(ComputationCost.UNKNOWN, Options.DEFAULT);
    answer(
        sentAs(0),
        new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofMillis(30)));
    answer(
        sentAs(1),
        new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofMillis(90)));

    assertThat(outcomes)
        .containsExactly(
            new TaskOutcome.Rejected(Outcome.Reason.QUEUE_FULL, "full", Duration.ofMillis(30)));
  }

  private static AttemptResult.Failed unavailableFor(Duration delay) {
    var thrown = new RuntimeFailure.ComputationFailed(new NodeId("a"), "T", "no", "");
    return new AttemptResult.Failed(thrown, delay.toNanos());
  }

  @Test
  void transientFailureIsRetriedAfterItsDelayIfTheDeadlineAllowsIt() {
    submit(ComputationCost.UNKNOWN, Options.DEFAULT.withTimeout(Duration.ofDays(1)));

    answer(sentAs(0), unavailableFor(Duration.ofHours(1)));
    sweepLater();
    assertThat(sent).hasSize(1);
    submissions.sweep(System.nanoTime() + Duration.ofHours(2).toNanos());

    AttemptResult.Failed tooLong = unavailableFor(Duration.ofDays(2));
    answer(sentAs(1), tooLong);
    assertThat(outcomes).containsExactly(new TaskOutcome.Failed(tooLong.cause()));
  }

  /** Notes the index of each element that ends, with the message of a failure of the batch. */
  private record ElementLog(List<String> lines) implements TaskBatch.Sink {
    @Override
    public void elementsEnded(
        TaskBatch.ElementResults results, TaskBatch.Receipts completed, TaskBatch.Receipts failed) {
      Arrays.stream(results.elements()).filter(i -> i >= 0).forEach(i -> lines.add("" + i));
    }

    @Override
    public void ended(TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {
      String why = outcome instanceof TaskOutcome.Failed(var cause) ? cause.getMessage() : "";
      Arrays.stream(elements).forEach(i -> lines.add(i + " " + why));
    }
  }

  /** Submits a batch of three elements, of which the last two fail with a transient error. */
  private List<String> batchWithTransientFailures() {
    var log = new ElementLog(new ArrayList<>());
    var inputs = new Payload(new byte[] {1, 7, 1, 8, 1, 9});
    var batch =
        new EncodedTask("x", Payload.EMPTY, inputs, ComputationCost.UNKNOWN, Options.DEFAULT, 3);
    submissions.submit(
        submissions.createBatch(
            batch, PendingTask.Terms.PLAIN, new TaskBatch(new PendingElements(3), log)));
    var flaws = List.of(new Reply.Flaw("T", "one", "", 1, 1), new Reply.Flaw("T", "two", "", 1, 2));
    submissions.elementsEnded(
        sentAs(0),
        new Reply.Results(0, 3, Payload.EMPTY, flaws),
        TIMING,
        true,
        _ -> log.lines().add("lost"));
    return log.lines();
  }

  @Test
  void batchIsRetriedWithOnlyItsTransientFailures() {
    List<String> ended = batchWithTransientFailures();
    sweepLater();

    assertThat(((Request.RunTask) sent.get(1)).elements())
        .isEqualTo(new Request.Elements(2, List.of(1, 2)));
    assertThat(sentAs(1).task()).isEqualTo(sentAs(0).task());
    assertThat(ended).containsExactly("0");
    assertThat(submissions.droppedReplies()).isZero();
  }

  @Test
  void elementsThatAwaitARetryAtTheDeadlineFailWithTheirOwnErrors() {
    List<String> ended = batchWithTransientFailures();
    submissions.sweep(System.nanoTime() + Duration.ofDays(1).toNanos());

    assertThat(ended)
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo("0"),
            second -> assertThat(second).matches("1 T on node .: one"),
            third -> assertThat(third).matches("2 T on node .: two"));
  }
}
