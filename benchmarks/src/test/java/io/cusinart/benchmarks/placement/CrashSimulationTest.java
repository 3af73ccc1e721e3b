package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.core.internal.placement.WorkerDeath;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs with inputs that crash supervised workers, with random sizes, run times and options. */
@Tag("scaled")
final class CrashSimulationTest {

  private static final int RUNS = System.getProperty("test.long-runs", "").isEmpty() ? 5 : 50;
  private static final Options PATIENT = Options.DEFAULT.withTimeout(Duration.ofDays(1));

  private static ClusterModel newCluster(int workers, long seed) {
    return new ClusterModel(Collections.nCopies(workers, WorkerPlan.near(3)), seed);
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
    cluster.crashEvidence =
        random.nextBoolean() ? WorkerDeath.Cause.CRASHED : WorkerDeath.Cause.UNKNOWN;
    boolean batched = random.nextBoolean();
    int count = (2 * workers + 20) * (batched ? 4 : 1);
    long maxNanos = batched ? MILLI / 4 : (random.nextBoolean() ? 300 : 8_000) * MILLI;
    TaskGroup.Kind kind = batched || random.nextBoolean() ? TaskGroup.Kind.MAP : null;
    Options options = PATIENT.withDelivery(Delivery.atLeastOnce(2 + random.nextInt(3)));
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
                        ? !(input.outcome instanceof TaskOutcome.Failed(RuntimeFailure.NodesDied _))
                        : !input.isCompleted()))
        .as("seed %d", seed)
        .isEmpty();
    int bad = (int) cluster.allInputs().filter(input -> !input.isCompleted()).count();
    assertThat(cluster.crashes).as("seed %d", seed).hasSizeLessThanOrEqualTo(3 * bad);
    assertThat(cluster.submitters.getFirst().tasks.tasksOut()).isZero();
  }

  private static long[] seeds(int workers) {
    return new SplittableRandom(Long.getLong("cusinart.test.seed", 1) + workers)
        .longs(workers < 100 ? RUNS : Math.ceilDiv(RUNS, 50))
        .toArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 100})
  void oneBadInputFailsAloneAndEndsOnlyTwoWorkers(int workers) {
    for (long seed : seeds(workers)) {
      assertThat(
              runJob(workers, seed, 1).crashes.stream().map(ClusterModel.Crash::worker).distinct())
          .as("seed %d", seed)
          .hasSize(Math.min(2, workers));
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

  /** The first job's bad input is convicted, and the second job's confines the computation. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 9})
  @Tag("slow")
  void laterBadInputsEndNoMajority(int workers) {
    for (long seed : seeds(workers)) {
      var random = new SplittableRandom(seed);
      ClusterModel cluster = newCluster(workers, seed);
      int count = 20 * workers;
      List<JobPlan> jobs =
          IntStream.of(1, 1, 8)
              .mapToObj(bad -> drawInputs(count, 500 * MILLI, random.ints(bad, 0, count), random))
              .map(inputs -> new JobPlan("job", TaskGroup.Kind.STREAM, PATIENT, inputs))
              .toList();
      cluster.addProgram(0, 0, jobs.subList(0, 1));
      cluster.addProgram(0, 60 * SECOND, jobs.subList(1, 3));
      runAndCheckOutcomes(cluster, seed);
      for (ClusterModel.Crash crash : cluster.crashes) {
        // A new worker is ready at the next health check, which comes at a full second.
        long away =
            cluster.crashes.stream()
                .filter(each ->
                    each.nanos() <= crash.nanos()
                        && crash.nanos() / SECOND <= each.restartNanos() / SECOND)
                .map(ClusterModel.Crash::worker)
                .distinct()
                .count();
        assertThat(2 * away).as("seed %d", seed).isLessThan(workers);
      }
    }
  }
}
