package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;

import io.cusinart.api.Options;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.benchmarks.placement.WorkerPlan.Fault;
import io.cusinart.benchmarks.placement.WorkerPlan.Kind;
import io.cusinart.core.submission.TaskGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Draws a cluster of supervised workers that die beside an innocent job. */
final class DrawnDeaths {

  /** The reasons why workers die. */
  enum Cause {
    /** One or two kills, of the same worker or of different ones. The last may be final. */
    KILLS,
    /** One input of another job, in the same program or in another. */
    CRASHING_INPUT,
    /** Any input, on up to half of the machines. */
    CRASHING_MACHINES
  }

  private static final Options PATIENT = Options.DEFAULT.withTimeout(Duration.ofDays(1));

  private final RandomGenerator random;
  private final int workers;
  private final int threads;
  private final long taskNanos;
  private final int rounds;

  private DrawnDeaths(long seed) {
    random = new SplittableRandom(seed);
    workers = random.nextInt(2, 7);
    threads = oneOf(List.of(1, 2, 4));
    taskNanos = oneOf(List.of(MILLI / 4, 50 * MILLI, 300 * MILLI, SECOND, 15 * SECOND));
    rounds = random.nextInt(2, taskNanos > SECOND ? 5 : 25);
  }

  /** Returns a cluster that is ready to run. */
  static ClusterModel draw(Cause cause, long seed) {
    return new DrawnDeaths(seed).drawCluster(cause);
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private long drawTime() {
    return random.nextLong(rounds * taskNanos);
  }

  private ClusterModel drawCluster(Cause cause) {
    List<WorkerPlan> plans =
        new ArrayList<>(
            switch (cause) {
              case KILLS -> drawKilledWorkers();
              case CRASHING_INPUT -> List.<WorkerPlan>of();
              case CRASHING_MACHINES -> drawCrashingMachines();
            });
    plans.addAll(Collections.nCopies(workers - plans.size(), WorkerPlan.near(threads)));
    Collections.shuffle(plans, random);
    var cluster = new ClusterModel(plans, random.nextLong());
    cluster.hasChildren = true;
    boolean submits = random.nextInt(4) == 0;
    TaskGroup.Kind kind = oneOf(List.of(TaskGroup.Kind.STREAM, TaskGroup.Kind.MAP_ALL));
    var innocent = new JobPlan("innocent", submits ? null : kind, PATIENT, drawInputs(false));
    cluster.addProgram(0, 0, Collections.nCopies(random.nextInt(1, 3), innocent));
    if (cause == Cause.CRASHING_INPUT) {
      var harmful = new JobPlan("harmful", TaskGroup.Kind.STREAM, PATIENT, drawInputs(true));
      cluster.addProgram(random.nextInt(2), drawTime(), List.of(harmful));
    }
    return cluster;
  }

  private List<WorkerPlan> drawKilledWorkers() {
    if (random.nextBoolean()) {
      return List.of(WorkerPlan.near(threads, drawKill(0, random.nextBoolean())));
    }
    Fault first = drawKill(0, false);
    Fault second = drawKill(first.untilNanos() + 2 * SECOND, random.nextBoolean());
    return random.nextBoolean()
        ? List.of(WorkerPlan.near(threads, first, second))
        : List.of(WorkerPlan.near(threads, first), WorkerPlan.near(threads, second));
  }

  private Fault drawKill(long earliestNanos, boolean staysAway) {
    long from = earliestNanos + drawTime() / 2;
    long until = staysAway ? WorkerPlan.FOREVER : from + random.nextLong(SECOND, 10 * SECOND);
    return new Fault(Kind.KILLED, from, until);
  }

  private List<WorkerPlan> drawCrashingMachines() {
    int count = 1 + random.nextInt(workers / 2);
    // Two machines that have worked, and then both crash with an input, look like a bad input.
    long from = count == 1 && random.nextBoolean() ? drawTime() : 0;
    return Collections.nCopies(
        count, WorkerPlan.near(threads, new Fault(Kind.CRASHING, from, WorkerPlan.FOREVER)));
  }

  private List<Input> drawInputs(boolean oneCrashes) {
    int count = rounds * workers * threads;
    int bad = oneCrashes ? random.nextInt(count) : -1;
    return IntStream.range(0, count)
        .mapToObj(i ->
            Input.of(
                random.nextLong(3 * taskNanos / 4, taskNanos),
                i == bad ? End.CRASHES : End.RETURNS))
        .toList();
  }
}
