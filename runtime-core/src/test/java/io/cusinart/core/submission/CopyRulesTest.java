package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.task.AttemptResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how a submitter holds the tasks that a worker has returned for lack of a copy. */
final class CopyRulesTest extends SweepFixture {

  private static final Options SHORT = PLAIN.withTimeout(Duration.ofSeconds(2));

  /** The attempts that have a copy on the worker. */
  private final List<AttemptKey> running = new ArrayList<>();

  private int copies = 3;
  private int returns;

  CopyRulesTest() {
    cost = cost.asBlocking();
  }

  private List<PendingTask> submit(int count, Options options) {
    List<PendingTask> entries = IntStream.range(0, count).mapToObj(_ -> create(options)).toList();
    entries.forEach(submitter.tasks::submit);
    return entries;
  }

  /** Acts as the worker until the submitter sends no further task. */
  private void serve() {
    submitter.tasks.dispatchHeld();
    List<AttemptKey> sent = submitter.sent();
    submitter.requests.clear();
    for (AttemptKey key : sent) {
      if (running.size() < copies) {
        running.add(key);
      } else {
        returns++;
        submitter.tasks.attemptRecalled(new Reply.Recalled(key, 0, List.of(), true));
      }
    }
    if (!sent.isEmpty()) {
      serve();
    }
  }

  private void serveFor(int seconds) {
    for (int i = 0; i < 20 * seconds; i++) {
      sweepAfter(50);
      serve();
    }
  }

  private void endOldest(AttemptResult result) {
    submitter.tasks.attemptEnded(
        running.removeFirst(), result, new Reply.Timing(0, 1_000_000_000), Payload.EMPTY);
  }

  @Test
  void eachEndedAttemptIsReplacedAtOnceByOneTask() {
    submit(20, PLAIN);
    serve();
    assertThat(returns).isEqualTo(17);

    for (int i = 0; i < 17; i++) {
      endOldest(new AttemptResult.Returned());
      serve();
      assertThat(running).hasSize(3);
    }
    assertThat(returns).isEqualTo(17);
  }

  @Test
  void longWaitUsesUpNeitherTheTimeoutNorAnAttemptAndCostsTwoTrialsASecond() {
    copies = 0;
    List<PendingTask> entries = submit(5, SHORT.withDelivery(Delivery.atMostOnce()));
    serve();
    serveFor(1);
    returns = 0;

    serveFor(100);

    assertThat(returns).isBetween(100, 200);
    assertThat(entries).noneMatch(PendingTask::hasEnded);
    assertThat(submitter.tasks.redispatchedAttempts()).isZero();
  }

  @Test
  void retryKeepsItsTimeHoweverOftenItIsReturned() {
    PendingTask entry = submit(1, SHORT.withRetryOfFailures()).getFirst();
    serve();
    var thrown = new Reply.Flaw("java.io.IOException", "busy", "");
    endOldest(new AttemptResult.Failed(thrown.undecodedFailure(new NodeId("w1"))));
    sweepAfter(1_000);
    long left = submitter.requests(Request.RunTask.class).getLast().remainingNanos();

    for (int i = 0; i < 10; i++) {
      submitter.pass(500);
      submitter.tasks.attemptRecalled(
          new Reply.Recalled(submitter.sent().getLast(), 0, List.of(), true));
      sweepAfter(500);
    }

    assertThat(entry.hasEnded()).isFalse();
    assertThat(submitter.requests(Request.RunTask.class))
        .hasSize(11)
        .allMatch(each -> each.remainingNanos() == left);
  }

  @Test
  void roomThatOtherJobsLeaveIsFilled() {
    submit(200, PLAIN);
    serveFor(2);

    copies = 100;
    serveFor(4);

    assertThat(running).hasSize(100);
  }

  @Test
  void taskThatHasArrivedTooEarlyIsFollowedByAnotherSoon() {
    submit(20, PLAIN);
    serveFor(2);

    endOldest(new AttemptResult.Returned());
    copies = 2;
    serve();
    copies = 3;
    sweepAfter(10);
    serve();

    assertThat(running).hasSize(3);
  }

  @Test
  void waitingTasksGoToAWorkerThatJoins() {
    submit(20, PLAIN);
    serve();

    submitter.workers(1, 2);

    assertThat(submitter.sent()).hasSize(17).allMatch(key -> key.incarnation() == 2);
  }

  @Test
  void otherJobsPassTheWaitingTasks() {
    submit(20, PLAIN);
    serve();
    terms = termsOf(TaskGroup.Kind.MAP);

    submit(30, PLAIN);
    submitter.tasks.dispatchHeld();

    assertThat(submitter.sent()).hasSize(30);
  }
}
