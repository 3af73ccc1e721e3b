package io.cusinart.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A job gets a figure only if its results are complete. */
final class JobTest {

  private final Job job = new Job(List.of(10, 10), false, Job.NEVER);

  @Test
  void longestPauseIgnoresTheOrderOfResultsAndAnOverflowOfTheirTimes() {
    List<int[]> results =
        List.of(
            new int[] {0, 1, Integer.MIN_VALUE + 9},
            new int[] {1, Job.FAILED},
            new int[] {2, 1, Integer.MAX_VALUE - 700},
            new int[] {3, 2, Integer.MAX_VALUE});

    assertThat(Job.longestPause(results)).isEqualTo(700);
  }

  @Test
  void resultsMayArriveInAnyOrder() {
    assertThat(job.workersOf(List.of(new int[] {1, 3}, new int[] {0, 4}))).containsExactly(3, 4);
  }

  @Test
  void aTaskMayFailOnlyIfAWorkerIsBroken() {
    List<int[]> results = List.of(new int[] {0, Job.FAILED}, new int[] {1, 3});

    assertThat(new Job(job.millis(), false, Job.NEVER, 0, false, 0).workersOf(results))
        .containsExactly(Job.FAILED, 3);
    assertThatThrownBy(() -> job.workersOf(results)).hasMessageContaining("no worker is broken");
  }

  @Test
  void aDuplicateDoesNotReplaceAMissingResult() {
    assertThatThrownBy(() -> job.workersOf(List.of(new int[] {1, 3}, new int[] {1, 4})))
        .hasMessage("2 tasks returned 2 results, 1 of them distinct");
  }

  @Test
  void aTaskThatRanOutsideTheWorkersFailsTheMeasurement() throws Exception {
    List<int[]> results = List.of(Job.runTask(0, 0, Job.NEVER, Job.NEVER), new int[] {1, 4});
    assertThatThrownBy(() -> job.workersOf(results)).hasMessage("a task ran on the submitter");
  }
}
