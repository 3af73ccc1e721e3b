package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.task.AttemptResult;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class AvoidedQueueTest extends SubmitterFixture {

  /** Queues ten short tasks on worker A. */
  @BeforeEach
  void fillQueue() {
    workers(A);
    learn(Duration.ofNanos(200_000));
    submit(1, Options.DEFAULT);
    completeLast(200_000);
    requests.clear();
    submit(10, Options.DEFAULT);
  }

  private void failThree() {
    var failure = new AttemptResult.Failed(new RuntimeFailure.Invalid("no such file"));
    sent()
        .subList(0, 3)
        .forEach(key -> tasks.attemptEnded(key, failure, new Reply.Timing(0, 1), Payload.EMPTY));
  }

  @Test
  void aWorkerThatBecomesAvoidedGivesBackItsQueueBeforeTheNextSweep() {
    workers(A, B);

    failThree();

    assertThat(requests(Request.Recall.class))
        .map(Request.Recall::key)
        .containsExactlyInAnyOrderElementsOf(sent().subList(3, 10));
    tasks.attemptRecalled(new Reply.Recalled(sent().getLast(), 0));
    assertThat(sent().getLast().incarnation()).isEqualTo(B);
  }

  @Test
  void theOnlyWorkerKeepsItsQueue() {
    failThree();

    assertThat(requests(Request.Recall.class)).isEmpty();
  }

  @Test
  void aJobWaitsForAFullWorkerInsteadOfUsingTheAvoidedOne() {
    workers(A, B);
    failThree();
    group = new TaskGroup(TaskGroup.Kind.MAP);
    requests.clear();
    submit(1, Options.DEFAULT);

    var full = new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofSeconds(1));
    tasks.attemptEnded(sent().getLast(), full, new Reply.Timing(0, 0), Payload.EMPTY);

    assertThat(sent()).map(AttemptKey::incarnation).containsExactly(B);
    tasks.clusterChanged();
    assertThat(sent()).map(AttemptKey::incarnation).containsExactly(B, B);
  }

  @Test
  void aRefusedTaskDoesNotWaitForeverForTheOnlyUntriedWorker() {
    sweepAfter(Duration.ofMillis(500)); // The late tasks now fill the window of worker A.
    workers(A, B);
    requests.clear();
    submit(1, Options.DEFAULT);
    var full = new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofSeconds(1));
    tasks.attemptEnded(sent().getLast(), full, new Reply.Timing(0, 0), Payload.EMPTY);

    sweepAfter(Duration.ofSeconds(2));

    assertThat(sent()).map(AttemptKey::incarnation).containsExactly(B, B);
  }
}
