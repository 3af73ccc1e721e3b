package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Options;
import io.cusinart.benchmarks.placement.WorkerPlan.Fault;
import io.cusinart.benchmarks.placement.WorkerPlan.Kind;
import io.cusinart.core.submission.TaskGroup;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that one job fills many workers, and outlasts their restarts. */
@Tag("slow")
@Tag("pure")
final class LargeClusterSimulationTest {

  private static void assertFills(boolean stream, int workers, int tasksPerThread) {
    ScaleSimulation.Result result = ScaleSimulation.simulate(stream, workers, tasksPerThread, 1);
    assertThat(result.slotsInUse()).isGreaterThan(0.95);
    assertThat(result.ratioToIdeal()).isLessThan(1.1);
  }

  @Test
  void aStreamFillsMoreThreadsThanItsSmallestWindow() {
    assertFills(true, 300, 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void aJobFillsAThousandWorkers(boolean stream) {
    assertFills(stream, 1_000, 10);
  }

  @Test
  void aRollingRestartFailsNoInput() {
    long step = 5 * SECOND;
    List<WorkerPlan> workers =
        LongStream.rangeClosed(1, 30)
            .mapToObj(i -> WorkerPlan.near(32, new Fault(Kind.DRAINED, i * step, (i + 1) * step)))
            .toList();
    var cluster = new ClusterModel(workers, 1);
    List<JobPlan.Input> inputs =
        new SplittableRandom(1)
            .longs(7_680, 15 * SECOND, 25 * SECOND)
            .mapToObj(nanos -> JobPlan.Input.of(nanos, JobPlan.End.RETURNS))
            .toList();
    cluster.addProgram(
        0, 0, List.of(new JobPlan("job", TaskGroup.Kind.MAP, Options.DEFAULT, inputs)));
    List<InputRun> runs = cluster.run().allInputs().toList();

    assertThat(runs.stream().filter(InputRun::isCompleted).count()).isEqualTo(inputs.size());
    assertThat(runs.stream().mapToInt(input -> input.starts.size()).max().orElseThrow())
        .as("more starts than the three attempts")
        .isGreaterThan(3);
  }
}
