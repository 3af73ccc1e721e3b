package io.cusinart.core.submission;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Priority;
import io.cusinart.api.Target;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.balancing.BalancingStrategy;
import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.MovedHeader;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.TaskOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Holding, dispatching and recalling tasks. */
final class LateBindingTest extends SubmitterFixture {

  @RegisterExtension final LogRecorder log = new LogRecorder(TaskWarnings.class.getName());

  @Test
  void heldTasksGoToAWorkerThatJoins() {
    workers(A);
    submit(3, Options.DEFAULT);
    PendingTask last = submit(ComputationCost.UNKNOWN, Options.DEFAULT);
    assertThat(last.explain().toString()).contains("waiting for a worker with a free thread");

    workers(A, B);
    completeLast();

    assertThat(sent()).extracting(AttemptKey::incarnation).containsExactly(A, B, B);
  }

  private List<Long> placeBlockingTasks() {
    requests.clear();
    for (int i = 0; i < 4; i++) {
      submit(ComputationCost.UNKNOWN.asBlocking(), Options.DEFAULT);
    }
    return sent().stream().map(AttemptKey::incarnation).toList();
  }

  @Test
  void aWorkerThatSeemedFarIsUsedAgainOnlyAfterAQuickHealthCheck() {
    workers(A);
    for (int i = 0; i < 4; i++) {
      PendingTask entry = submit(ComputationCost.UNKNOWN.asBlocking(), Options.DEFAULT);
      requireNonNull(entry.charges.only()).reservation().observeTransit(60_000_000, 0);
    }
    workers(A, B);

    views.recordRoundTrip(A, 50_000_000);
    sweepAfter(Duration.ZERO);
    assertThat(placeBlockingTasks()).containsOnly(B);

    views.recordRoundTrip(A, 1_000_000);
    sweepAfter(Duration.ZERO);
    assertThat(placeBlockingTasks()).contains(A, B);
  }

  @Test
  void blockingTasksAreSpreadOverUnequalLinks() {
    workers(A);
    for (int i = 0; i < 4; i++) {
      PendingTask entry = submit(ComputationCost.UNKNOWN.asBlocking(), Options.DEFAULT);
      requireNonNull(entry.charges.only()).reservation().observeTransit(60_000_000, 0);
    }
    workers(A, B);

    IntStream.range(0, 196)
        .forEach(_ -> submit(ComputationCost.UNKNOWN.asBlocking(), Options.DEFAULT));

    assertThat(sent()).filteredOn(key -> key.incarnation() == A).hasSizeBetween(96, 100);
  }

  @Test
  void anAttemptThatWasSentWithoutAPredictionIsHedgedOnceThereIsOne() {
    workers(A, B);
    submit(1, Options.DEFAULT.withHedging());
    learn(Duration.ofMillis(100));
    sweepAfter(Duration.ofSeconds(2));

    assertThat(sent()).extracting(AttemptKey::incarnation).containsExactlyInAnyOrder(A, B);
  }

  @Test
  void otherBlockingTasksDoNotDelayAHedge() {
    ComputationCost cost = ComputationCost.cpu(Duration.ofMillis(100)).asBlocking();
    workers(A, B);
    IntStream.range(0, 400).forEach(_ -> submit(cost, Options.DEFAULT));
    PendingTask last = submit(cost, Options.DEFAULT.withHedging());

    sweepAfter(Duration.ofMillis(500));

    assertThat(sent()).filteredOn(key -> key.task().equals(last.id)).hasSize(2);
  }

  @Test
  void aJobWarnsOnceOfStalledInputs() {
    group = new TaskGroup(TaskGroup.Kind.MAP);
    workers(A, B);
    learn(Duration.ofMillis(100));
    submit(2, Options.DEFAULT);
    sweepAfter(Duration.ofSeconds(31));
    // The worker does not tell where the input is.
    sweepAfter(Duration.ofSeconds(34));

    assertThat(log.lines())
        .singleElement()
        .asString()
        .contains("on node [w", "cusinart stack", "withHedging");
  }

  @Test
  void theWarningOfAStalledInputNamesTheElementAndTheLineThatItsWorkerReports() {
    group = new TaskGroup(TaskGroup.Kind.MAP);
    workers(A, B);
    learn(Duration.ofMillis(100));
    submit(2, Options.DEFAULT);
    sweepAfter(Duration.ofSeconds(31));
    assertThat(requests(Request.Locate.class)).hasSize(1);

    var place =
        new Reply.Located(
            requests(Request.Locate.class).getFirst().key(), 3, false, 1, "App.poll(App.java:7)");
    tasks.located(place);
    sweepAfter(Duration.ofSeconds(34));

    assertThat(log.lines())
        .singleElement()
        .asString()
        .contains("now at App.poll(App.java:7)", "`cusinart stack " + place.task() + "`");
  }

  @Test
  void aDeclaredTimeAboveTheTimeoutCausesOneWarning() {
    workers(A);
    IntStream.of(5, 60, 61)
        .forEach(each -> submit(ComputationCost.cpu(Duration.ofMinutes(each)), Options.DEFAULT));

    assertThat(log.lines()).singleElement().asString().contains("3600000 ms", "withTimeout");
  }

  @Test
  void theTasksOfADeadWorkerRunApartWhileTheirJobHasOtherInputs() {
    int threads = kernel.execution().blockingThreads();
    group = new TaskGroup(TaskGroup.Kind.MAP);
    workers(A);
    IntStream.range(0, 2 * threads)
        .forEach(_ -> submit(ComputationCost.UNKNOWN.asBlocking(), Options.DEFAULT));

    workers(B);
    assertThat(sent()).hasSize(2 * threads).filteredOn(key -> key.number() == 2).hasSize(1);

    workers(B, B + 1);
    tasks.dispatchHeld();
    assertThat(sent()).hasSize(3 * threads);
  }

  @Test
  void aFullBlockingPoolGetsNoMoreTasks() {
    workers(A);
    for (int i = 0; i < 300; i++) {
      submit(ComputationCost.UNKNOWN.asBlocking(), Options.DEFAULT);
    }
    assertThat(sent()).hasSize(kernel.execution().blockingThreads());
  }

  @Test
  void tasksForABusyWorkerDoNotBlockOthers() {
    workers(A, B);
    submit(3, Options.DEFAULT.withTarget(Target.node("w1")));
    submit(1, Options.DEFAULT);

    assertThat(sent()).extracting(AttemptKey::incarnation).containsExactly(A, B);
  }

  @Test
  void prioritiesShareAWorkerByTheirWeights() {
    workers(A);
    learn(Duration.ofSeconds(2));
    submit(20, Options.DEFAULT.withPriority(Priority.LOW));
    submit(50, Options.DEFAULT.withPriority(Priority.HIGH));
    IntStream.range(0, 45).forEach(_ -> completeLast());

    assertThat(requests(Request.RunTask.class))
        .filteredOn(each -> each.priority() == Priority.LOW)
        .hasSizeBetween(5, 7);
  }

  @Test
  void mapAllStartsItsLongestInputsFirst() {
    workers(A);
    group = new TaskGroup(TaskGroup.Kind.MAP_ALL);
    for (int seconds : List.of(1, 3, 2)) {
      submit(ComputationCost.cpu(Duration.ofSeconds(seconds)), Options.DEFAULT);
    }
    tasks.dispatchHeld();
    completeLast();
    completeLast();

    assertThat(sent()).extracting(key -> key.task().sequence()).containsExactly(2L, 3L, 1L);
  }

  @Test
  void shortTasksAreSentAheadOnlyAfterTheWorkerHasCompletedOne() {
    workers(B);
    learn(Duration.ofNanos(1_000));
    submit(100, Options.DEFAULT);
    assertThat(sent()).hasSize(1);

    completeLast(1_000);

    assertThat(sent()).hasSize(100);
  }

  @Test
  void anAtMostOnceTaskMovesOnlyAfterItsRecallIsConfirmed() {
    workers(A);
    learn(Duration.ofNanos(1_000));
    submit(1, Options.DEFAULT);
    completeLast(1_000);
    requests.clear();
    submit(2, Options.DEFAULT.withDelivery(Delivery.atMostOnce()));
    workers(A, B);
    sweepAfter(Duration.ofSeconds(3));
    AttemptKey queued = sent().getLast();
    assertThat(requests).contains(new Request.Recall(queued));
    assertThat(sent()).extracting(AttemptKey::incarnation).containsExactly(A, A);

    tasks.attemptRecalled(new Reply.Recalled(queued, 0));
    tasks.attemptRecalled(new Reply.Recalled(queued, 0));

    assertThat(sent()).hasSize(3).endsWith(new AttemptKey(queued.task(), 2, B));
    assertThat(requests(Request.RunTask.class))
        .extracting(LateBindingTest::isMarkedAsMoved)
        .containsExactly(false, false, true);
  }

  @Test
  void theAttemptAfterALostOneIsNotMarkedAsMoved() {
    workers(A);
    submit(1, Options.DEFAULT);
    workers(B);

    assertThat(sent()).extracting(AttemptKey::number).containsExactly(1, 2);
    assertThat(requests(Request.RunTask.class)).noneMatch(LateBindingTest::isMarkedAsMoved);
  }

  private static boolean isMarkedAsMoved(Request.RunTask task) {
    return MovedHeader.isIn(task.originOrNone().headers(), task.key().task());
  }

  @Test
  void aTaskBehindThatOfAnotherSubmitterIsRecalledOnceAWorkerIsIdle() {
    workers(A);
    submit(1, Options.DEFAULT);
    workers(A, B);
    sweepAfter(Duration.ofSeconds(1));
    report(A, new Reply.Pool(1, 0, 1));
    sweepAfter(Duration.ofSeconds(1));
    assertThat(requests(Request.Recall.class)).isEmpty();

    report(B, IDLE);
    sweepAfter(Duration.ofSeconds(1));

    assertThat(requests(Request.Recall.class))
        .containsExactly(new Request.Recall(sent().getFirst()));
  }

  @Test
  void workersAreToldTheirShareOfTheBacklog() {
    workers(A, B);
    IntStream.range(0, 8).forEach(_ -> submit(ComputationCost.HEAVY, Options.DEFAULT));
    sweepAfter(Duration.ZERO);

    assertThat(requests(Request.Backlog.class))
        .extracting(Request.Backlog::nanos)
        .containsExactly(30_000_000_000L, 30_000_000_000L);
  }

  @Test
  void aHeldInputOfAJobDoesNotTimeOutButASubmittedTaskDoes() {
    workers(A);
    submit(1, Options.DEFAULT.withTimeout(Duration.ofDays(1)));
    submit(1, Options.DEFAULT);
    group = new TaskGroup(TaskGroup.Kind.MAP);
    submit(1, Options.DEFAULT);

    sweepAfter(Duration.ofHours(5));
    assertThat(outcomes).containsExactly(new TaskOutcome.Cancelled(false, Outcome.Cause.DEADLINE));

    completeLast();
    assertThat(requests(Request.RunTask.class).get(1).remainingNanos())
        .isEqualTo(Options.DEFAULT.timeout().toNanos());
  }

  @Test
  void aJobThatLosesItsWorkersWaitsForOthersUntilItsTimeout() {
    workers(A);
    group = new TaskGroup(TaskGroup.Kind.MAP);
    submit(2, Options.DEFAULT);
    workers();
    assertThat(outcomes).isEmpty();

    sweepAfter(Duration.ofMinutes(6));

    assertThat(outcomes).hasSize(2).allMatch(each -> each.toString().contains("withTimeout"));
    assertThat(outcomes.toString()).contains("NO_ELIGIBLE_NODE");
  }

  @Test
  void aJobWithoutWorkersWaitsForOneTimeoutAndNotOnceForEachLookAhead() {
    workers(A);
    group = new TaskGroup(TaskGroup.Kind.STREAM);
    submit(2, Options.DEFAULT);
    workers();
    sweepAfter(Duration.ofMinutes(6));
    outcomes.clear();

    submit(3, Options.DEFAULT);

    assertThat(outcomes).hasSize(3).allMatch(each -> each.toString().contains("NO_ELIGIBLE_NODE"));
  }

  @Test
  void aSubmittedTaskIsRejectedIfItWouldWaitBeyondItsTimeout() {
    workers(A);
    learn(Duration.ofSeconds(2));
    submit(50, Options.DEFAULT);
    submit(1, Options.DEFAULT.withTimeout(Duration.ofSeconds(30)));

    assertThat(outcomes)
        .singleElement()
        .asString()
        .contains("DEADLINE_UNREACHABLE", "49 tasks wait");
  }

  private void submitLocated(String holder) {
    var cost = ComputationCost.UNKNOWN.withInputBytes(1_000);
    var _ = submit(cost, Options.DEFAULT, Set.of(new NodeId(holder)));
  }

  @Test
  void aFreeWorkerTakesItsOwnDataFirstAndThenThatOfOthers() {
    workers(A, B);
    group = new TaskGroup(TaskGroup.Kind.MAP_ALL);
    List.of("w1", "w1", "gone", "w2", "w2").forEach(this::submitLocated);

    tasks.dispatchHeld();
    completeLast();
    completeLast();
    completeLast();

    long first = sent().getFirst().task().sequence();
    assertThat(sent()).extracting(AttemptKey::incarnation).containsExactly(A, B, B, B, B);
    assertThat(sent())
        .extracting(each -> each.task().sequence() - first)
        .containsExactly(0L, 3L, 4L, 1L, 2L);
  }

  private AtomicInteger countWakeUps() {
    var wakeUps = new AtomicInteger();
    tasks.onDispatchNeeded(wakeUps::incrementAndGet);
    return wakeUps;
  }

  private void completeLastOnEventLoop() {
    var timing = new Reply.Timing(0, 2_000_000_000);
    tasks.completeInBatch(() ->
        tasks.attemptEnded(sent().getLast(), new AttemptResult.Returned(), timing, Payload.EMPTY));
  }

  @Test
  void theThreadThatReceivesAResultSendsTheNextTask() {
    workers(A);
    submit(3, Options.DEFAULT);
    AtomicInteger wakeUps = countWakeUps();

    submit(ComputationCost.UNKNOWN, Options.DEFAULT);
    completeLastOnEventLoop();

    assertThat(sent()).hasSize(2);
    assertThat(wakeUps).hasValue(0);
  }

  @Test
  void theStrategyOfAUserIsLeftToTheActor() {
    scheduler = TaskScheduler.create(kernel.scheduling(), new FirstCandidate(), _ -> {});
    workers(A);
    submit(3, Options.DEFAULT);

    assertNextTaskIsLeftToTheActor();
  }

  @Test
  void theKeyOwnersOfAUserAreLeftToTheActor() {
    scheduler = scheduler.withOwners(_ -> Optional.of(new NodeId("w1")), _ -> {});
    workers(A);
    submit(3, Options.DEFAULT.withTarget(new Target.OwnerOf("key")));

    assertNextTaskIsLeftToTheActor();
  }

  private void assertNextTaskIsLeftToTheActor() {
    AtomicInteger wakeUps = countWakeUps();
    completeLastOnEventLoop();
    assertThat(sent()).hasSize(1);
    assertThat(wakeUps).hasValue(1);

    tasks.dispatchHeld();
    assertThat(sent()).hasSize(2);
  }

  private record FirstCandidate() implements BalancingStrategy {
    @Override
    public String name() {
      return "first";
    }

    @Override
    public int choose(List<ScoredNode> candidates, long turn, RandomGenerator random) {
      return 0;
    }
  }
}
