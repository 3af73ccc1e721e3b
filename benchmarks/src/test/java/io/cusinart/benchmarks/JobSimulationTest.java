package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.benchmarks.placement.JobSimulation;
import io.cusinart.benchmarks.placement.SimulatedJob.Scenario;
import java.util.DoubleSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the engine's submitter in simulated time. */
@Tag("slow")
@Tag("pure")
final class JobSimulationTest {
  private static DoubleSummaryStatistics ratios(Scenario scenario) {
    return LongStream.rangeClosed(1, 10)
        .mapToDouble(seed -> JobSimulation.ratioToIdeal(scenario, 4, seed))
        .summaryStatistics();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REPAIRED")
  void everyJobIsCloseToTheIdealQueue(Scenario scenario) {
    assertThat(ratios(scenario).getMax()).isLessThan(1.05);
  }

  private static void assertCopes(Scenario scenario, int workers) {
    JobSimulation.Result result = JobSimulation.simulate(scenario, workers, 1);
    assertThat(result.lostInputs()).as("8 for each faulty worker").isLessThanOrEqualTo(2 * workers);
    assertThat(result.ratioToIdeal()).isLessThan(1.15);
  }

  @ParameterizedTest
  @EnumSource(names = {"FAILING", "REPAIRED", "HANGING", "FAR", "BAD_INPUTS", "BAD_RUNS"})
  void aHundredWorkersCopeWithFaults(Scenario scenario) {
    assertCopes(scenario, 100);
  }

  @ParameterizedTest
  @EnumSource(names = {"FAILING", "REPAIRED", "HANGING", "FAR", "BAD_INPUTS", "BAD_RUNS"})
  @Tag("long")
  void aThousandWorkersCopeWithFaults(Scenario scenario) {
    assertCopes(scenario, 1_000);
  }

  @Test
  void declaredCostsBeatTheIdealQueue() {
    assertThat(ratios(Scenario.DECLARED).getAverage()).isLessThan(0.97);
  }

  @Test
  void keepingTheLastTasksOffASlowWorkerBeatsTheIdealQueue() {
    assertThat(ratios(Scenario.SLOW).getAverage()).isLessThan(0.99);
  }

  @Test
  @Tag("long")
  void aThousandWorkersStayBusy() {
    assertThat(JobSimulation.ratioToIdeal(Scenario.SLOW, 1_000, 1)).isLessThan(1.15);
  }
}
