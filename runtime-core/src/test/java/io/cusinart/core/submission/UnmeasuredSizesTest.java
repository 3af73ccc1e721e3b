package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.submission.UnmeasuredSizesSimulation.Harm;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Predictions for unmeasured sizes may be wrong by any factor and must do no harm. */
@Tag("slow")
class UnmeasuredSizesTest {

  private static final List<Harm> HARMS =
      LongStream.range(0, 1_000).mapToObj(UnmeasuredSizesSimulation::run).toList();

  @Test
  void tasksThatCanMeetTheirDeadlineAreNeverRejectedByGuesses() {
    assertThat(HARMS).allSatisfy(harm -> assertThat(harm.rejected()).isZero());
  }

  @Test
  void tasksOfUnmeasuredSizesCountAtMostAnUnknownRunInQueues() {
    assertThat(HARMS)
        .allSatisfy(harm -> assertThat(harm.longestQueuedNanos()).isLessThanOrEqualTo(10_000_000));
  }

  @Test
  void tasksOfUnmeasuredSizesDoNotWaitWhileAnotherNodeIsIdle() {
    double tasks = HARMS.stream().mapToInt(Harm::tasks).sum();
    double passed = HARMS.stream().mapToInt(Harm::passedIdle).sum();

    assertThat(passed / tasks).as("share that waited beside idle nodes").isLessThan(0.001);
  }
}
