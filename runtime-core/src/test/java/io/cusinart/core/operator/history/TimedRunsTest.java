package io.cusinart.core.operator.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.context.JobInput;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TimedRunsTest {
  private final TimedRuns runs = new TimedRuns();

  /** Records a batch of two inputs of equal length. */
  private void record(String run, String job, int index, long micros) {
    var place = Optional.of(new JobInput(job, "input #", index));
    var input = new NotableInput(new TaskId(1, index + 1), place, micros * 1_000);
    runs.record(run, input, "Work", 2, micros * 2_000);
  }

  @Test
  void aStragglerIsKeptAmongManyInputs() {
    IntStream.range(0, 10_000).forEach(i -> record("a", "x\ny", i, i == 3_217 ? 50_001 : 1));

    RunTimes times = runs.find("a");
    assertThat(times.slowest())
        .hasSize(RunTimes.MAX_INPUTS)
        .startsWith(new InputTime("t-1-3218", "x y", "input 3217", 50_001));
    assertThat(times.totals()).containsExactly(new RunTimes.Total("x y", 20_000, 120_000));
  }

  @Test
  void aJobBeyondTheLimitHasNoTotalButKeepsItsStraggler() {
    IntStream.rangeClosed(0, TimedRuns.MAX_JOBS).forEach(i -> record("a", "job " + i, 0, i));

    assertThat(runs.find("a").totals()).hasSize(TimedRuns.MAX_JOBS);
    assertThat(runs.find("a").slowest().getFirst().job()).isEqualTo("job " + TimedRuns.MAX_JOBS);
  }

  @Test
  void theRunThatHasBeenIdleForLongestIsEvicted() {
    for (int i = 0; i < TimedRuns.MAX_RUNS; i++) {
      record("active", "job", i, 1);
      record("run " + i, "job", 0, 1);
    }

    assertThat(runs.find("run 0").slowest()).isEmpty();
    assertThat(runs.find("run 1").slowest()).hasSize(1);
    assertThat(runs.find("active").slowest()).hasSize(RunTimes.MAX_INPUTS);
  }
}
