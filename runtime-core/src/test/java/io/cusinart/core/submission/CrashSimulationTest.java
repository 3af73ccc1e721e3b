package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import io.cusinart.core.internal.placement.WorkerDeath;
import io.cusinart.core.task.TaskOutcome;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs with inputs that crash supervised workers, with random sizes, run times and options. */
@Tag("scaled")
final class CrashSimulationTest {
  private static final int RUNS = System.getProperty("test.long-runs", "").isEmpty() ? 5 : 50;

  private static CrashingCluster runJob(int workers, long seed, int badInputs) {
    var random = new Random(seed);
    var cluster = new CrashingCluster(workers, random.nextLong());
    int elements = random.nextBoolean() ? 0 : 2 + random.nextInt(6);
    int tasks = 2 * workers + 20;
    cluster.group =
        elements == 0 && random.nextBoolean() ? null : new TaskGroup(TaskGroup.Kind.MAP);
    cluster.evidence = random.nextBoolean() ? WorkerDeath.Cause.CRASHED : WorkerDeath.Cause.UNKNOWN;
    cluster.maxRunTicks = random.nextBoolean() ? 3 : 8 * CrashingCluster.TICKS_PER_SECOND;
    random.longs(badInputs, 1, tasks * Math.max(1L, elements) + 1).forEach(cluster.bad::add);
    Options options = Options.DEFAULT.withDelivery(Delivery.atLeastOnce(2 + random.nextInt(3)));
    IntStream.range(0, tasks).forEach(_ -> cluster.submitInputs(elements, options));
    runAndCheckOutcomes(cluster, seed);
    return cluster;
  }

  private static void runAndCheckOutcomes(CrashingCluster cluster, long seed) {
    cluster.run();
    cluster.ended.forEach((input, outcome) ->
        assertThat(outcome)
            .as("input %d with seed %d", input, seed)
            .matches(each ->
                cluster.bad.contains(input)
                    ? each instanceof TaskOutcome.Failed(RuntimeFailure.NodesDied _)
                    : each instanceof TaskOutcome.Completed));
    assertThat(cluster.victims)
        .as("seed %d", seed)
        .hasSizeLessThanOrEqualTo(3 * cluster.bad.size());
    assertThat(cluster.tasks.tasksOut()).isZero();
  }

  private static long[] seeds(int workers) {
    return new Random(TestSeed.get() + workers)
        .longs(workers < 100 ? RUNS : Math.ceilDiv(RUNS, 50))
        .toArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 100})
  void oneBadInputFailsAloneAndEndsOnlyOneWorker(int workers) {
    for (long seed : seeds(workers)) {
      assertThat(Set.copyOf(runJob(workers, seed, 1).victims)).as("seed %d", seed).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 100})
  void severalBadInputsFailNoOther(int workers) {
    for (long seed : seeds(workers)) {
      var _ = runJob(workers, seed, 5);
    }
  }

  /** Only the first bad input is among those that were sent before any worker has died. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 9})
  void laterBadInputsEndNoMajority(int workers) {
    for (long seed : seeds(workers)) {
      var cluster = new CrashingCluster(workers, seed);
      cluster.group = new TaskGroup(TaskGroup.Kind.STREAM);
      cluster.bad.add(1L);
      new Random(seed).longs(8, 16L * workers, 20L * workers).forEach(cluster.bad::add);
      IntStream.range(0, 20 * workers).forEach(_ -> cluster.submitInputs(0, Options.DEFAULT));
      runAndCheckOutcomes(cluster, seed);

      assertThat(2 * cluster.mostAway).as("seed %d", seed).isLessThan(workers);
    }
  }
}
