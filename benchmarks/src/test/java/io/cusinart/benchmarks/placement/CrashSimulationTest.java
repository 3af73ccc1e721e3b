package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.core.submission.TaskGroup;
import io.cusinart.core.submission.task.TaskOutcome;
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

  private static ClusterModel runJob(int workers, long seed, int badInputs, boolean reported) {
    var random = new SplittableRandom(seed);
    ClusterModel cluster = newCluster(workers, seed);
    cluster.reportsCrashes = reported;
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
        .hasSizeLessThanOrEqualTo(cluster.reportsCrashes ? bad : 2 * bad);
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
      assertThat(runJob(workers, seed, 1, true).crashes).as("seed %d", seed).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5})
  void oneBadInputThatLeavesNoReportFailsAloneAndEndsTwoWorkers(int workers) {
    for (long seed : seeds(workers)) {
      assertThat(runJob(workers, seed, 1, false).crashes).as("seed %d", seed).hasSize(2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 100})
  @Tag("slow")
  void severalBadInputsFailNoOther(int workers) {
    for (long seed : seeds(workers)) {
      var _ = runJob(workers, seed, 5, true);
    }
  }

  /** Runs 300 inputs of up to 2 s on three workers, and returns how many of these have died. */
  private static int countDeaths(Delivery delivery, long seed, int... bad) {
    ClusterModel cluster = newCluster(3, seed);
    List<Input> inputs =
        drawInputs(300, 2_000 * MILLI, IntStream.of(bad), new SplittableRandom(seed));
    var job = new JobPlan("job", TaskGroup.Kind.STREAM, PATIENT.withDelivery(delivery), inputs);
    cluster.addProgram(0, 0, List.of(job));
    assertThat(cluster.run().allInputs()).allMatch(input -> input.outcome != null);
    return cluster.crashes.size();
  }

  @Test
  void badInputsFarApartEndOneWorker() {
    for (long seed : seeds(3)) {
      int[] bad = {10, 80, 150, 220, 290};
      assertThat(countDeaths(Delivery.atLeastOnce(3), seed, bad)).as("seed %d", seed).isOne();
      assertThat(countDeaths(Delivery.atMostOnce(), seed, bad)).as("seed %d", seed).isOne();
    }
  }
}
