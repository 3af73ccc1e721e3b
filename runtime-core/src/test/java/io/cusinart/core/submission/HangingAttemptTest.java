package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.SteppedSubmitter.Sent;
import io.cusinart.core.submission.task.AttemptResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that an attempt that hangs gets its hedge, whatever has happened before. */
final class HangingAttemptTest {

  private final SteppedSubmitter submitter = new SteppedSubmitter(2);

  private Sent send(ComputationCost cost) {
    return submitter
        .send(
            EncodedTask.single(
                "job", Payload.EMPTY, Payload.EMPTY, cost, Options.DEFAULT.withHedging()))
        .orElseThrow();
  }

  /** Returns the attempts that are sent in this time. */
  private List<AttemptKey> sweepFor(int seconds) {
    submitter.requests.clear();
    for (int i = 0; i < 20 * seconds; i++) {
      submitter.pass(50);
      submitter.tasks.sweep(submitter.tick());
    }
    return submitter.sent();
  }

  @Test
  void aHedgeWaitsForASecondWorker() {
    submitter.workers(1);
    var _ = send(ComputationCost.LIGHT);
    assertThat(sweepFor(1)).isEmpty();

    submitter.workers(1, 2);

    assertThat(sweepFor(2)).extracting(AttemptKey::incarnation).containsExactly(2L);
  }

  @Test
  void aHedgeGoesToAWorkerWhoseQueueWasFull() {
    Sent first = send(ComputationCost.LIGHT);
    submitter.reply(
        first, new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ZERO), 0);

    assertThat(sweepFor(2)).extracting(AttemptKey::incarnation).containsExactly(first.worker());
  }

  @Test
  void aHedgeIsItselfHedgedIfTheFirstAttemptWasRecalled() {
    Sent first = send(ComputationCost.LIGHT);
    assertThat(sweepFor(1)).hasSize(1);

    submitter.tasks.attemptRecalled(new Reply.Recalled(first.key(), 0));

    assertThat(sweepFor(1)).extracting(AttemptKey::incarnation).containsExactly(first.worker());
  }

  @Test
  void theFirstRunOfAnotherInputSufficesForALateHedge() {
    var _ = send(ComputationCost.UNKNOWN);
    submitter.reply(send(ComputationCost.UNKNOWN), new AttemptResult.Returned(), 900 * MILLI);

    assertThat(sweepFor(2)).isEmpty();
    assertThat(sweepFor(2)).hasSize(1);
  }

  @Test
  void measurementsOverruleADeclaredCostThatIsFarTooHigh() {
    var cost = ComputationCost.cpu(Duration.ofMinutes(2));
    var _ = send(cost);
    for (int i = 0; i < 4; i++) {
      submitter.reply(send(cost), new AttemptResult.Returned(), MILLI);
    }

    assertThat(sweepFor(2)).hasSize(1);
  }
}
