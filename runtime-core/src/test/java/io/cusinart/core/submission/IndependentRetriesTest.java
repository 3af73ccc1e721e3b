package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskOutcome;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class IndependentRetriesTest extends SubmitterFixture {

  private static final Options RETRIED = Options.DEFAULT.withRetryOfFailures();
  private static final ComputationCost TINY = ComputationCost.cpu(Duration.ofNanos(1_000));

  private final TaskBatch.Sink sink =
      new TaskBatch.Sink() {
        @Override
        public void elementsEnded(
            TaskBatch.ElementResults results,
            TaskBatch.Receipts completed,
            TaskBatch.Receipts failed) {
          throw new AssertionError("no worker has sent results");
        }

        @Override
        public void ended(TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {
          outcomes.addAll(Collections.nCopies(elements.length, outcome));
        }
      };

  private void largeWorkers(long... incarnations) {
    workers(
        LongStream.of(incarnations)
            .mapToObj(each -> TestNodes.worker("w" + each, each, NodeState.UP))
            .toList(),
        4);
  }

  /** Sends a batch of three to worker A, and then adds worker B. */
  private PendingTask sendBatch(Options options) {
    return sendBatch(options, TINY);
  }

  private PendingTask sendBatch(Options options, ComputationCost cost) {
    largeWorkers(A);
    Payload inputs = Orders.order(1).bundling(new Orders.Size(), List.of("a", "b", "c")).input();
    PendingTask batch =
        tasks.createBatch(
            new EncodedTask("x", Payload.EMPTY, inputs, cost, options, 3),
            PendingTask.Terms.PLAIN,
            new TaskBatch(new PendingElements(3), sink));
    tasks.submit(batch);
    largeWorkers(A, B);
    requests.clear();
    return batch;
  }

  private void assertSentSeparately() {
    assertThat(requests(Request.RunTask.class))
        .hasSize(3)
        .allMatch(
            each -> each.count() == 1 && each.key().number() == 2 && each.key().incarnation() == B);
  }

  @Test
  void lostInputsContinueSeparatelyAndRememberTheDeath() {
    sendBatch(RETRIED);

    largeWorkers(B);
    sweepAfter(Duration.ZERO);

    assertSentSeparately();
    tasks.progressReported(sent().getLast(), 0, "", new NodeId("w2"));
    largeWorkers(3);
    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            TaskOutcome.Failed.class,
            failed -> assertThat(failed.cause()).isInstanceOf(RuntimeFailure.NodesDied.class));
  }

  @Test
  void lostBlockingInputsContinueSeparatelyBecauseTheyMayWaitForEachOther() {
    sendBatch(Options.DEFAULT, TINY.asBlocking());

    largeWorkers(B);
    sweepAfter(Duration.ZERO);

    assertSentSeparately();
  }

  @Test
  void inputsAreHedgedSeparatelyIfTheirWorkerIgnoresTheRecall() {
    sendBatch(RETRIED.withHedging());

    sweepAfter(Duration.ofSeconds(2));
    assertThat(requests(Request.Recall.class)).hasSize(1);
    assertThat(sent()).isEmpty();
    sweepAfter(Duration.ofSeconds(3));

    assertSentSeparately();
  }

  @Test
  void separatedInputsAreCancelledWithTheirBatch() {
    PendingTask batch = sendBatch(RETRIED);
    largeWorkers(B);
    sweepAfter(Duration.ZERO);

    tasks.cancel(batch, Outcome.Cause.CALLER);

    assertThat(requests(Request.Cancel.class))
        .map(Request.Cancel::key)
        .hasSize(3)
        .hasSameElementsAs(sent());
  }
}
