package io.cusinart.core.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.balancing.BalancingStrategy;
import io.cusinart.core.balancing.CostAware;
import io.cusinart.core.balancing.LeastLoaded;
import io.cusinart.core.balancing.LocalFirst;
import io.cusinart.core.balancing.RoundRobin;
import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.balancing.WeightedRandom;
import io.cusinart.core.scheduling.PlacementSimulation.Outcome;
import io.cusinart.core.scheduling.PlacementSimulation.Plan;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("pure")
class PlacementSimulationTest {

  private static final int FEW_SEEDS = 200;
  private static final int SEEDS = 1_000;
  private static final int MANY_SEEDS = 10_000;

  /**
   * Maximum ratio of a delay to the unavoidable one. The worst of 20,000 seeds had 6.0, and the
   * worst with a burst 2.6.
   */
  private static final double MAX_DELAY = 8;

  /**
   * Ratio of the work that a three times slower worker receives to that of a fast one. Ideal is
   * 1/3; measured was 0.40, since there is little to learn from before the burst, and each
   * submitter learns alone.
   */
  private static final double LEAST_SHARE = 0.15;

  private static final double MOST_SHARE = 0.6;

  @Test
  void everyTaskFinishesInTimeAndNoQueueOverruns() {
    tasksFinishAndNoQueueOverruns(SEEDS);
  }

  @Test
  @Tag("long")
  void everyTaskFinishesInTimeWithTenThousandSeeds() {
    tasksFinishAndNoQueueOverruns(MANY_SEEDS);
    tasksFinishUnderOtherStrategies(SEEDS);
  }

  private static void tasksFinishAndNoQueueOverruns(int seeds) {
    for (long seed = 0; seed < seeds; seed++) {
      Outcome outcome = PlacementSimulation.run(seed, plan(seed, new CostAware()));

      assertThat(outcome.finished()).as("tasks finished, seed %d", seed).isEqualTo(outcome.tasks());
      assertThat(outcome.overran()).as("a queue or processor overran, seed %d", seed).isFalse();
      assertThat(outcome.worstDelay()).as("worst delay, seed %d", seed).isLessThan(MAX_DELAY);
    }
  }

  @Test
  void strategyThatAlwaysChoosesTheFirstNodeExceedsTheDelayBound() {
    assertThat(
            LongStream.range(0, SEEDS)
                .mapToObj(seed -> PlacementSimulation.run(seed, plan(seed, new AlwaysFirst())))
                .filter(outcome -> outcome.worstDelay() > MAX_DELAY)
                .findFirst())
        .isPresent();
  }

  @Test
  void costAwareGivesASlowNodeLessWork() {
    assertThat(shareOfSlowNode(new CostAware(), false))
        .as("share over seeds 0 to %d", FEW_SEEDS)
        .isBetween(LEAST_SHARE, MOST_SHARE);
  }

  /**
   * A random choice is less exact than the best one: 0.60 was measured, and 1.0 for round-robin.
   */
  @Test
  void weightedGivesASlowNodeLessWork() {
    assertThat(shareOfSlowNode(new WeightedRandom(), false)).isBetween(LEAST_SHARE, 0.7);
  }

  @Test
  void everyTaskFinishesUnderEveryBuiltInStrategy() {
    tasksFinishUnderOtherStrategies(FEW_SEEDS);
  }

  private static void tasksFinishUnderOtherStrategies(int seeds) {
    for (BalancingStrategy strategy :
        List.of(new LeastLoaded(), new RoundRobin(), new WeightedRandom(), new LocalFirst())) {
      for (long seed = 0; seed < seeds; seed++) {
        Outcome outcome = PlacementSimulation.run(seed, plan(seed, strategy));

        assertThat(outcome.finished())
            .as("%s, seed %d", strategy.name(), seed)
            .isEqualTo(outcome.tasks());
        assertThat(outcome.overran()).as("%s, seed %d", strategy.name(), seed).isFalse();
      }
    }
  }

  // The next two tests show that the previous one depends on both the strategy and the cost model.

  @Test
  void roundRobinGivesASlowNodeAsMuchWork() {
    assertThat(shareOfSlowNode(new RoundRobin(), false)).isGreaterThan(MOST_SHARE);
  }

  @Test
  void costModelWithoutNodeFactorsGivesASlowNodeAsMuchWork() {
    assertThat(shareOfSlowNode(new CostAware(), true)).isGreaterThan(MOST_SHARE);
  }

  @Test
  void sameSeedGivesTheSameTraceOfPlacements() {
    for (long seed = 0; seed < 200; seed++) {
      Plan plan = plan(seed, new CostAware());

      assertThat(PlacementSimulation.run(seed, plan).traceHash())
          .as("trace, seed %d", seed)
          .isEqualTo(PlacementSimulation.run(seed, plan).traceHash());
    }
  }

  @Test
  void differentSeedsGiveDifferentTracesOfPlacements() {
    long distinct =
        LongStream.range(0, 200)
            .map(seed -> PlacementSimulation.run(seed, plan(seed, new CostAware())).traceHash())
            .distinct()
            .count();

    assertThat(distinct).isEqualTo(200);
  }

  @Test
  void placementSimulationIncludesFullQueues() {
    int rejections = 0;
    for (long seed = 0; seed < 200; seed++) {
      rejections += PlacementSimulation.run(seed, plan(seed, new CostAware())).rejections();
    }

    assertThat(rejections).as("without any, the bounds of the queues were not tried").isPositive();
  }

  /** Half of the seeds have a burst that saturates the cluster, and exactly one slow node. */
  private static Plan plan(long seed, BalancingStrategy strategy) {
    return new Plan(strategy, false, seed % 2 == 0);
  }

  /**
   * Returns the ratio of the work of the slow node to that of a fast one in saturating bursts, over
   * all seeds.
   */
  private static double shareOfSlowNode(BalancingStrategy strategy, boolean blind) {
    double slow = 0;
    double fast = 0;
    for (long seed = 0; seed < FEW_SEEDS; seed++) {
      Outcome outcome = PlacementSimulation.run(seed, new Plan(strategy, blind, true));
      slow += outcome.slowWork();
      fast += outcome.fastWork();
    }
    return slow / fast;
  }

  private record AlwaysFirst() implements BalancingStrategy {
    @Override
    public String name() {
      return "always-first";
    }

    @Override
    public boolean wantsAll() {
      return true;
    }

    @Override
    public int choose(List<ScoredNode> candidates, long turn, RandomGenerator random) {
      return 0;
    }
  }
}
