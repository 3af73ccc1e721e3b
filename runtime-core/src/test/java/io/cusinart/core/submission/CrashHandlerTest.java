package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.core.internal.placement.WorkerDeath;
import io.cusinart.core.internal.placement.WorkerDeath.Cause;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.task.AttemptResult;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tasks of a supervised worker that dies. It has the incarnation A, and returns as AGAIN. */
final class CrashHandlerTest extends SubmitterFixture {
  private static final long AGAIN = 11;
  private static final NodeInfo OTHER = TestNodes.worker("w2", B, NodeState.UP);
  private static final NodeId VICTIM = new NodeId("w1");
  private static final Options PINNED = Options.DEFAULT.withTarget(Target.node("w1"));

  private final long startNanos = System.nanoTime();
  private long seconds;

  private void victimIsUp(long incarnation) {
    workers(List.of(TestNodes.worker("w1", incarnation, NodeState.UP), OTHER), 4);
  }

  private void restart() {
    restartAs(AGAIN);
  }

  private void restartAs(long incarnation) {
    victimIsUp(incarnation);
    views.recordReady(incarnation);
    pass(1);
  }

  private WorkerDeath die(long incarnation, Cause cause) {
    requests.clear();
    var death = new WorkerDeath(VICTIM, incarnation, true);
    tasks.workerDied(death);
    workers(List.of(OTHER), 4);
    death.recordCause(cause);
    pass(1);
    return death;
  }

  private void pass(int more) {
    for (int i = 0; i < more; i++) {
      tasks.sweep(startNanos + Duration.ofSeconds(++seconds).toNanos());
    }
  }

  private PendingTask startOnVictim(Options options) {
    workers(List.of(TestNodes.worker("w1", A, NodeState.UP)), 4);
    return submit(ComputationCost.cpu(Duration.ofMillis(1)), options);
  }

  private void loseThreeTasks(Cause cause) {
    IntStream.range(0, 3).forEach(_ -> startOnVictim(Options.DEFAULT));
    var _ = die(A, cause);
  }

  private List<Long> targets() {
    return sent().stream().map(AttemptKey::incarnation).toList();
  }

  @Test
  void tasksOfAKilledWorkerMoveAtOnce() {
    loseThreeTasks(Cause.KILLED);

    assertThat(targets()).containsExactly(B, B, B);
  }

  @ParameterizedTest
  @CsvSource({"UNKNOWN, 30", "CRASHED, 180"})
  void tasksMoveIfTheirWorkerDoesNotReturn(Cause cause, int limit) {
    loseThreeTasks(cause);
    pass(limit - 2);
    assertThat(targets()).isEmpty();

    pass(2);
    assertThat(targets()).containsExactly(B, B, B);
  }

  @Test
  void tasksWaitUntilTheWorkerIsReadyAndThenRunOnAnother() {
    loseThreeTasks(Cause.CRASHED);
    victimIsUp(AGAIN);
    pass(5);
    assertThat(targets()).isEmpty();

    restart();
    assertThat(targets()).containsExactly(B, B, B);
  }

  @Test
  void singleTaskMovesAtOnceIfNoExitStatusCanBeExpected() {
    startOnVictim(Options.DEFAULT);
    requests.clear();
    tasks.workerDied(new WorkerDeath(VICTIM, A, false));
    workers(List.of(OTHER), 4);
    assertThat(targets()).containsExactly(B);
  }

  @Test
  void newTasksDoNotWait() {
    startOnVictim(Options.DEFAULT);
    WorkerDeath death = die(A, Cause.UNKNOWN);
    submit(1, Options.DEFAULT);
    assertThat(targets()).containsExactly(B);

    death.recordCause(Cause.CRASHED);
    submit(1, Options.DEFAULT);
    assertThat(targets()).containsExactly(B, B);
  }

  @Test
  void taskThatHasUsedHalfOfItsTimeoutDoesNotWaitOnMereSuspicion() {
    startOnVictim(Options.DEFAULT);
    PendingTask urgent = startOnVictim(Options.DEFAULT);
    var _ = die(A, Cause.UNKNOWN);
    urgent.deadline.restart(System.nanoTime() - Duration.ofMinutes(3).toNanos());
    pass(1);

    assertThat(sent()).extracting(AttemptKey::task).containsExactly(urgent.id);
  }

  /** Leaves the victim up and ready as AGAIN + 1. */
  private void convictAnInput() {
    startOnVictim(PINNED.withDelivery(Delivery.atLeastOnce(2)));
    var _ = die(A, Cause.CRASHED);
    restart();
    tasks.progressReported(sent().getFirst(), 0, "", VICTIM);
    var _ = die(AGAIN, Cause.CRASHED);
    assertThat(outcomes).singleElement().asString().contains("2 nodes died");
    restartAs(AGAIN + 1);
  }

  @Test
  void crashAfterAConvictionConfinesTheComputationUntilAQuietPeriod() {
    convictAnInput();
    submit(1, PINNED.withDelivery(Delivery.atMostOnce()));
    var _ = die(AGAIN + 1, Cause.CRASHED);
    submit(8, Options.DEFAULT.withTimeout(Duration.ofHours(1)));
    assertThat(targets()).isEmpty();

    restartAs(AGAIN + 2);
    assertThat(targets()).containsOnly(AGAIN + 2);

    pass(601);
    assertThat(targets()).contains(B);
  }

  @Test
  void convictionExpires() {
    convictAnInput();
    pass(601);
    submit(1, PINNED.withDelivery(Delivery.atMostOnce()).withTimeout(Duration.ofHours(1)));
    var _ = die(AGAIN + 1, Cause.CRASHED);
    submit(1, Options.DEFAULT);

    assertThat(targets()).containsExactly(B);
  }

  @Test
  void tasksMoveAtOnceFromAMachineThatCrashesWithHarmlessInputs() {
    startOnVictim(Options.DEFAULT);
    var _ = die(A, Cause.CRASHED);
    restart();
    tasks.attemptEnded(
        sent().getFirst(), new AttemptResult.Returned(), new Reply.Timing(0, 0), Payload.EMPTY);
    workers(
        List.of(TestNodes.worker("w1", AGAIN, NodeState.UP), OTHER.withState(NodeState.SUSPECTED)),
        4);
    submit(1, Options.DEFAULT);
    var _ = die(AGAIN, Cause.CRASHED);

    assertThat(targets()).containsExactly(B);
  }

  @Test
  void hedgeOfACrashedTaskIsRevoked() {
    startOnVictim(Options.DEFAULT.withHedging());
    victimIsUp(A);
    pass(60);
    AttemptKey hedge = sent().get(1);
    var _ = die(A, Cause.CRASHED);
    assertThat(requests(Request.Cancel.class)).containsExactly(new Request.Cancel(hedge));

    tasks.attemptEnded(
        hedge, new AttemptResult.GivenUp(true), new Reply.Timing(0, 0), Payload.EMPTY);
    restart();
    assertThat(targets()).containsExactly(AGAIN);
  }

  @Test
  void retryIsNotHedged() {
    startOnVictim(Options.DEFAULT.withHedging());
    var _ = die(A, Cause.CRASHED);
    restart();
    pass(60);

    assertThat(targets()).containsExactly(B);
  }

  @Test
  void retryThatWaitedBehindTheTaskOfAnotherSubmitterIsNeitherBlamedNorCounted() {
    startOnVictim(PINNED.withDelivery(Delivery.atLeastOnce(2)));
    var _ = die(A, Cause.CRASHED);
    restart();
    assertThat(requests(Request.RunTask.class).getFirst().memoryBytes()).isEqualTo(1L << 29);
    var _ = die(AGAIN, Cause.CRASHED);

    assertThat(outcomes).isEmpty();
  }

  @Test
  void resubmittedTaskKeepsItsDeaths() {
    PendingTask first = startOnVictim(PINNED);
    var _ = die(A, Cause.CRASHED);
    tasks.abandonAll("the lease has ended");
    var next = new CrashHandlerTest();
    next.tasks.continueAfter(tasks);
    next.restart();
    PendingTask again =
        next.tasks.createTask(first.task, (outcome, _, _) -> next.outcomes.add(outcome));
    PendingTasks.inheritDeaths(again, first, first.id);
    next.tasks.submit(again);
    next.pass(1);
    next.tasks.progressReported(next.sent().getFirst(), 0, "", VICTIM);
    var _ = next.die(AGAIN, Cause.CRASHED);
    next.restartAs(AGAIN + 1);
    next.tasks.progressReported(next.sent().getFirst(), 0, "", VICTIM);
    var _ = next.die(AGAIN + 1, Cause.CRASHED);

    assertThat(next.outcomes).singleElement().asString().contains("3 nodes died", "(w1, w1, w1)");
  }
}
