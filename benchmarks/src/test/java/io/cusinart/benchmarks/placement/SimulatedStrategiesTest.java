package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.benchmarks.placement.WorkerPlan.Fault;
import io.cusinart.benchmarks.placement.WorkerPlan.Kind;
import io.cusinart.core.balancing.BalancingStrategy;
import io.cusinart.core.balancing.CostAware;
import io.cusinart.core.balancing.LeastLoaded;
import io.cusinart.core.balancing.LocalFirst;
import io.cusinart.core.balancing.RoundRobin;
import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.balancing.WeightedRandom;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Several clients, each with its own cost model and its own outdated view, make calls with wrong
 * declared costs. The first worker is four times slower than the others.
 */
@Tag("slow")
@Tag("pure")
final class SimulatedStrategiesTest {

  private static final int SEEDS = 10;
  private static final int CALLS = 300;
  private static final double LIGHT = 0.2;
  private static final double BURST = 20;

  /** The limit for a call's time, divided by that of the work ahead of it and the longest run. */
  private static final double MAX_DELAY = 3;

  private record AlwaysFirst(String name, boolean wantsAll) implements BalancingStrategy {
    @Override
    public int choose(List<ScoredNode> candidates, long turn, RandomGenerator random) {
      return 0;
    }
  }

  private static ClusterModel draw(long seed, BalancingStrategy strategy, double load) {
    var random = new SplittableRandom(seed);
    int threads = random.nextInt(1, 5);
    var workers =
        new ArrayList<>(Collections.nCopies(random.nextInt(1, 6), WorkerPlan.near(threads)));
    workers.addFirst(WorkerPlan.near(threads, new Fault(Kind.SLOW, 0, WorkerPlan.FOREVER)));
    var cluster = new ClusterModel(workers, seed);
    cluster.scheduler = TaskScheduler.create(ClusterModel.DEFAULTS.scheduling(), strategy, _ -> {});
    int clients = random.nextInt(1, 4);
    long[] means = random.longs(4, MILLI, 100 * MILLI).toArray();
    double[] declaredFactors = {0, 0.1, 1, 10};
    double time = 0;
    for (int i = 0; i < CALLS; i++) {
      int kind = random.nextInt(means.length);
      long nanos = (long) (means[kind] * Math.exp(0.3 * random.nextGaussian()));
      var cost =
          ComputationCost.cpu(Duration.ofNanos((long) (means[kind] * declaredFactors[kind])));
      var call =
          new JobPlan(
              "kind" + kind,
              null,
              Options.DEFAULT,
              List.of(new Input(nanos, cost, Input.SMALL, End.RETURNS, null)));
      cluster.addProgram(random.nextInt(clients), (long) time, List.of(call));
      time += random.nextExponential() * means[kind] / (capacityOf(cluster) * load);
    }
    return cluster;
  }

  private static double capacityOf(ClusterModel cluster) {
    return cluster.plans.getFirst().threads()
        * (cluster.plans.size() - 1 + 1.0 / WorkerPlan.SLOWDOWN);
  }

  private static double worstDelay(ClusterModel cluster) {
    List<InputRun> calls = cluster.allInputs().toList();
    long longest =
        WorkerPlan.SLOWDOWN
            * calls.stream().mapToLong(call -> call.plan.nanos()).max().orElseThrow();
    double worst = 0;
    for (InputRun call : calls) {
      long began = call.job.startedNanos;
      long ahead =
          calls.stream()
              .filter(each -> each.job.startedNanos <= began && each.endedNanos > began)
              .mapToLong(each -> each.plan.nanos())
              .sum();
      worst = Math.max(worst, (call.endedNanos - began) / (ahead / capacityOf(cluster) + longest));
    }
    return worst;
  }

  @ParameterizedTest
  @ValueSource(doubles = {LIGHT, 1, BURST})
  void everyCallCompletesInTimeUnderEveryBuiltInStrategy(double load) {
    for (BalancingStrategy strategy :
        List.of(
            new CostAware(),
            new LeastLoaded(),
            new RoundRobin(),
            new WeightedRandom(),
            new LocalFirst())) {
      for (long seed = 0; seed < SEEDS; seed++) {
        ClusterModel cluster = draw(seed, strategy, load).run();
        assertThat(cluster.allInputs())
            .as("%s, seed %d", strategy.name(), seed)
            .allMatch(InputRun::isCompleted);
        assertThat(worstDelay(cluster))
            .as("%s, seed %d", strategy.name(), seed)
            .isLessThan(MAX_DELAY);
      }
    }
  }

  /** Returns the work of the slow worker, divided by that of a fast one. */
  private static double shareOfSlowWorker(BalancingStrategy strategy, double load, boolean blind) {
    double slow = 0;
    double fast = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      ClusterModel cluster = draw(seed, strategy, load);
      if (blind) {
        cluster.costModels = () -> CostModel.blindToNodes(ClusterModel.DEFAULTS.scheduling());
      }
      for (InputRun call : cluster.run().allInputs().toList()) {
        double nanos = (double) call.plan.nanos();
        if (call.starts.getFirst().worker() == 0) {
          slow += nanos;
        } else {
          fast += nanos / (cluster.plans.size() - 1);
        }
      }
    }
    return slow / fast;
  }

  @Test
  void aSlowWorkerGetsItsShareOfABurst() {
    assertThat(shareOfSlowWorker(new CostAware(), BURST, false)).isBetween(0.15, 0.35);
  }

  /** Under a higher load, late binding would hide the differences between the strategies. */
  @Test
  void aSlowWorkerGetsLittleOfALightLoadOnlyIfItsSpeedIsLearnedAndUsed() {
    double limit = 0.5;
    assertThat(
            List.of(
                shareOfSlowWorker(new CostAware(), LIGHT, false),
                shareOfSlowWorker(new WeightedRandom(), LIGHT, false)))
        .allMatch(share -> share < limit);
    assertThat(
            List.of(
                shareOfSlowWorker(new CostAware(), LIGHT, true),
                shareOfSlowWorker(new RoundRobin(), LIGHT, false),
                shareOfSlowWorker(new AlwaysFirst("always-first", true), LIGHT, false)))
        .allMatch(share -> share > limit);
  }
}
