package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.core.submission.TaskGroup;
import io.cusinart.core.task.TaskOutcome;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs with inputs that crash supervised workers, with random sizes, run times and options. */
@Tag("scaled")
final class CrashSimulationTest {

  private static final int RUNS = System.getProperty("test.long-runs", "").isEmpty() ? 5 : 50;
  private static final Options PATIENT = Options.DEFAULT.withTimeout(Duration.ofDays(1));

  private static ClusterModel newCluster(int workers, long seed) {
    var cluster = new ClusterModel(Collections.nCopies(workers, WorkerPlan.near(3)), seed);
    cluster.hasChildren = true;
    return cluster;
  }

  private static List<Input> drawInputs(
      int count, long maxNanos, IntStream bad, RandomGenerator random) {
    Set<Integer> indexes = bad.boxed().collect(Collectors.toSet());
    return IntStream.range(0, count)
        .mapToObj(i ->
            Input.of(
                random.nextLong(maxNanos / 5, maxNanos),
                indexes.contains(i) ? End.CRASHES : End.RETURNS))
        .toList();
  }

  private static ClusterModel runJob(int workers, long seed, int badInputs) {
    var random = new SplittableRandom(seed);
    ClusterModel cluster = newCluster(workers, seed);
    boolean batched = random.nextBoolean();
    int count = (2 * workers + 20) * (batched ? 4 : 1);
    long maxNanos = batched ? MILLI / 4 : (random.nextBoolean() ? 300 : 8_000) * MILLI;
    TaskGroup.Kind kind = batched || random.nextBoolean() ? TaskGroup.Kind.MAP : null;
    Options options = PATIENT.withDelivery(Delivery.atLeastOnce(3 + random.nextInt(2)));
    var job =
        new JobPlan(
            "job",
            kind,
            options,
            drawInputs(count, maxNanos, random.ints(badInputs, 0, count), random));
    // Inputs are batched only once their run time is known.
    var warmUp =
        new JobPlan("job", kind, options, drawInputs(count, maxNanos, IntStream.empty(), random));
    cluster.addProgram(0, 0, batched ? List.of(warmUp, job) : List.of(job));
    runAndCheckOutcomes(cluster, seed);
    return cluster;
  }

  private static void runAndCheckOutcomes(ClusterModel cluster, long seed) {
    assertThat(
            cluster
                .run()
                .allInputs()
                .filter(input ->
                    input.plan.end() == End.CRASHES
                        ? !(input.outcome
                            instanceof TaskOutcome.Failed(RuntimeFailure.ComputationFailed _))
                        : !input.isCompleted()))
        .as("seed %d", seed)
        .isEmpty();
    int bad = (int) cluster.allInputs().filter(input -> !input.isCompleted()).count();
    assertThat(cluster.crashes)
        .as("seed %d", seed)
        .hasSizeLessThanOrEqualTo(Math.min(bad, cluster.plans.size()));
    assertThat(cluster.submitters.getFirst().tasks.tasksOut()).isZero();
  }

  private static long[] seeds(int workers) {
    return new SplittableRandom(Long.getLong("cusinart.test.seed", 1) + workers)
        .longs(workers < 100 ? RUNS : Math.ceilDiv(RUNS, 50))
        .toArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 100})
  void oneBadInputFailsAloneAndEndsOneWorker(int workers) {
    for (long seed : seeds(workers)) {
      assertThat(runJob(workers, seed, 1).crashes).as("seed %d", seed).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 100})
  @Tag("slow")
  void severalBadInputsFailNoOther(int workers) {
    for (long seed : seeds(workers)) {
      var _ = runJob(workers, seed, 5);
    }
  }

  @Test
  void statistics() {
    for (int threads : new int[] {2, 4})
      for (int most : new int[] {3, 1}) {
        var counts = new java.util.TreeMap<String, Integer>();
        for (long seed = 0; seed < 100; seed++) {
          var random = new SplittableRandom(seed);
          var cluster = new ClusterModel(Collections.nCopies(3, WorkerPlan.near(threads)), seed);
          cluster.hasChildren = true;
          var bad = random.ints(0, 300).distinct().limit(10).boxed().collect(Collectors.toSet());
          var inputs =
              IntStream.range(0, 300)
                  .mapToObj(i -> Input.of(200 * MILLI, bad.contains(i) ? End.CRASHES : End.RETURNS))
                  .toList();
          cluster.addProgram(
              0,
              0,
              List.of(
                  new JobPlan(
                      "job",
                      TaskGroup.Kind.STREAM,
                      PATIENT.withDelivery(
                          most == 1 ? Delivery.atMostOnce() : Delivery.atLeastOnce(3)),
                      inputs)));
          cluster.run();
          boolean right =
              cluster
                  .allInputs()
                  .allMatch(i ->
                      i.plan.end() == End.CRASHES
                          ? i.outcome instanceof TaskOutcome.Failed
                          : i.isCompleted());
          counts.merge(cluster.crashes.size() + " " + right, 1, Integer::sum);
        }
        System.out.println("STAT " + threads + " " + most + " " + counts);
      }
  }
}
