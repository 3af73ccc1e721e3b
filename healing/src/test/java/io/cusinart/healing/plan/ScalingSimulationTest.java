package io.cusinart.healing.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.settings.ClusterToml;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The default sizing rule under seeded loads, in simulated time. */
final class ScalingSimulationTest {

  private static final HealingSettings SETTINGS =
      ClusterToml.parse("test", "scaling.max = 20").of(HealingSettings::from);

  /** Busy processors by second: none, at the threshold, a saw-tooth across it, and one burst. */
  private static final List<DoubleUnaryOperator> LOADS =
      List.of(
          _ -> 0,
          _ -> 4.8,
          second -> 2 + second % 120 / 20,
          second -> second > 60 && second < 90 ? 12 : 1);

  private static ScalingModel run(long seed, int seconds, DoubleUnaryOperator load) {
    var model = new ScalingModel(SETTINGS, seed);
    for (int second = 0; second < seconds; second++) {
      model.runSecond(load.applyAsDouble(second));
    }
    return model;
  }

  private static void checkFourfoldStep(int seeds) {
    var times = new IntSummaryStatistics();
    var peaks = new IntSummaryStatistics();
    int late = 0;
    for (int seed = 0; seed < seeds; seed++) {
      ScalingModel model = run(seed, 60, _ -> 3);
      int lacking = 0;
      for (int second = 0; second < 200; second++) {
        lacking += model.nodesUp() < 6 ? 1 : 0;
        model.runSecond(12);
      }
      assertThat(model.peak()).as("nodes, seed %d", seed).isBetween(8, 13);
      late += lacking > 60 ? 1 : 0;
      times.accept(lacking);
      peaks.accept(model.peak());
    }
    System.out.println("seconds until met: " + times + ", over 60: " + late + "; peak: " + peaks);
    assertThat(late).isZero();
  }

  private static void checkReversals(int seeds) {
    List<Integer> reversed =
        IntStream.range(0, seeds)
            .filter(seed -> run(seed, 1_200, LOADS.get(seed % LOADS.size())).reversed())
            .boxed()
            .toList();
    assertThat(reversed).as("seeds").isEmpty();
  }

  @Test
  void aFourfoldLoadIsMetWithinAMinuteWithoutMuchOvershoot() {
    checkFourfoldStep(100);
  }

  @Test
  void noNodeIsRemovedWithinFiveMinutesAfterOneWasAdded() {
    checkReversals(100);
  }

  @Test
  void theClusterReturnsToItsMinimumAfterABurst() {
    ScalingModel model = run(1, 1_800, LOADS.getLast());
    assertThat(model.peak()).isGreaterThan(5);
    assertThat(model.nodesUp()).isEqualTo(3);
  }

  @Test
  void theClusterStopsGrowingAtItsMaximum() {
    assertThat(run(1, 600, _ -> 500).peak()).isEqualTo(20);
  }

  @Test
  @Tag("long")
  void scalingIsPromptAndStableInTenThousandRuns() {
    checkFourfoldStep(10_000);
    checkReversals(10_000);
  }
}
