package io.cusinart.core.submission.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResubmissionPolicyTest {
  private static final Receipt RECEIPT = new Receipt(new TaskId(1, 1), List.of(), Duration.ZERO);

  @Test
  void anAtMostOnceInputIsSubmittedAgainOnlyIfItNeverStarted() {
    var rejected = new Outcome.Rejected<>(Outcome.Reason.SHUTTING_DOWN, "", Duration.ZERO, RECEIPT);
    var unknown = new Outcome.Unknown<>("", RECEIPT);

    assertThat(ResubmissionPolicy.allows(rejected, Delivery.atMostOnce(), 0, true, true)).isTrue();
    assertThat(ResubmissionPolicy.allows(unknown, Delivery.atMostOnce(), 0, true, true)).isFalse();
  }

  @Test
  void aTimeoutIsFinalUnlessTheSubmitterWasPaused() {
    var timedOut = new Outcome.Cancelled<>(true, Outcome.Cause.DEADLINE, RECEIPT);

    assertThat(ResubmissionPolicy.allows(timedOut, Delivery.DEFAULT, 0, true, false)).isFalse();
    assertThat(ResubmissionPolicy.allows(timedOut, Delivery.DEFAULT, 0, false, true)).isTrue();
    assertThat(ResubmissionPolicy.allows(timedOut, Delivery.DEFAULT, 32, false, true)).isFalse();
  }

  @Test
  void aPauseExcusesOnlyInputsFromBeforeIt() {
    var pauses = new PauseDetector(0);

    assertThat(pauses.pausedSince(0, 1_000)).isFalse();
    assertThat(pauses.pausedSince(0, 600_000)).isTrue();
    assertThat(pauses.pausedSince(600_000, 600_100)).isFalse();
  }
}
