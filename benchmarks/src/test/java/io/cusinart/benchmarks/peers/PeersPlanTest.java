package io.cusinart.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.ComparisonMethod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PeersPlanTest {

  private static final List<BenchmarkedSystem> TWO =
      BenchmarkedSystem.parse(BenchmarkSuite.TASKS, "pekko, cusinart");

  private static PeersPlan plan(int rounds, Duration length) {
    return new PeersPlan(BenchmarkSuite.TASKS, Path.of(""), TWO, rounds, length, List.of());
  }

  @Test
  void everySecondRoundIsReversedAndEachKillsAnotherMember() {
    PeersPlan plan = plan(4, Duration.ofSeconds(5));

    assertThat(plan.order(1)).containsExactly(BenchmarkedSystem.CUSINART, BenchmarkedSystem.PEKKO);
    assertThat(plan.order(2)).containsExactly(BenchmarkedSystem.PEKKO, BenchmarkedSystem.CUSINART);
    assertThat(List.of(plan.victim(1), plan.victim(2), plan.victim(3), plan.victim(4)))
        .containsExactly(0, 1, 2, 0);
  }

  @Test
  void anUnknownSystemIsRefusedWithItsName() {
    assertThatThrownBy(() -> BenchmarkedSystem.parse(BenchmarkSuite.TASKS, "cusinart,akka"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("hazelcast", "[akka]");
  }

  @Test
  void roundsAndSecondsOfAComparisonOutOfRangeAreRefused() {
    assertThatThrownBy(() -> plan(0, Duration.ofSeconds(5)))
        .hasMessage("--rounds must be 1 to 100 but is 0");
    assertThatThrownBy(() -> plan(1, Duration.ZERO))
        .hasMessage("--seconds must be 0.1 to 60 but is 0.0");
  }

  @Test
  void aControlRunsOnlyIfCusinartTakesTurnsWithAnotherSystem() {
    var inTurns = PeersSetup.standard(new ComparisonMethod(true, Optional.empty()));

    assertThat(inTurns.columns(TWO)).endsWith(BenchmarkedSystem.PEKKO, BenchmarkedSystem.CONTROL);
    assertThat(inTurns.columns(List.of(BenchmarkedSystem.CUSINART))).hasSize(1);
    assertThat(PeersSetup.standard(ComparisonMethod.SEQUENTIAL).columns(TWO)).isEqualTo(TWO);
  }

  @Test
  void eachScenarioThatKillsAWorkerHasJvmsOfItsOwn() {
    assertThat(partsOf("kill,slow,restart,join"))
        .containsExactly(
            List.of(JobScenario.SLOW, JobScenario.JOIN),
            List.of(JobScenario.RESTART),
            List.of(JobScenario.KILL));
    assertThat(partsOf("kill")).containsExactly(List.of(JobScenario.KILL));
    assertThat(plan(1, Duration.ofSeconds(5)).parts()).hasSize(1);
  }

  private static List<List<JobScenario>> partsOf(String scenarios) {
    var plan =
        new PeersPlan(
            BenchmarkSuite.JOBS,
            Path.of(""),
            TWO,
            1,
            Duration.ofSeconds(2),
            JobScenario.parse(scenarios));
    return plan.parts().stream().map(PeersPlan::scenarios).toList();
  }

  @Test
  void theLastJvmsMeasureAllWarmRoundsOfTheCostOfATask() {
    var plan =
        new PeersPlan(
            BenchmarkSuite.TASK_COST, Path.of(""), TWO, 3, Duration.ofSeconds(2), List.of());

    assertThat(IntStream.of(1, 2, 3).map(plan::warmRounds)).containsExactly(0, 0, 3);
    assertThat(plan.metricsOf(2)).doesNotContain(Metric.COST_ROUND_TRIP);
    assertThat(plan.metricsOf(3)).isEqualTo(plan.metrics());
  }
}
