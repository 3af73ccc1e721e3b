package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.benchmarks.placement.WorkerPlan.Fault;
import io.cusinart.benchmarks.placement.WorkerPlan.Kind;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.TaskGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tasks and workers of a simulated job. Immutable.
 *
 * @param taskNanos run time of each task on a worker of normal speed; 0 for a bad input
 */
public record SimulatedJob(Scenario scenario, int workers, List<Long> taskNanos) {
  static final int THREADS = 2;
  static final long EVENT_NANOS = 2_000_000_000;
  private static final int TASKS_PER_WORKER = 100;
  private static final long FAR_NANOS_PER_BYTE = 800;

  /** The kinds of jobs. Tasks take 150 to 250 ms unless they are log-normal. */
  public enum Scenario {
    /** All workers are equal. */
    EQUAL,
    /** A quarter of the workers is four times slower. */
    SLOW,
    /** That quarter becomes slow after two seconds. */
    SLOWDOWN,
    /** Three quarters of the workers join after two seconds. */
    JOIN,
    /** Log-normal run times that are not declared. */
    UNDECLARED,
    /** Log-normal run times that are declared. */
    DECLARED,
    /** The first tenth of the tasks takes 0.1 ms, so that the following ones are mispredicted. */
    MISPREDICTED,
    /** On a quarter of the workers, every task fails at once. */
    FAILING,
    /** That quarter is repaired after two seconds. */
    REPAIRED,
    /** On that quarter, every task parks forever. The job's time leaves these tasks out. */
    HANGING,
    /** Inputs have 4 MB, and that quarter is behind a link of 10 Mbit/s. */
    FAR,
    /** A third of the inputs, chosen at random, fails at once on any worker. */
    BAD_INPUTS,
    /** Five runs of inputs fail at once on any worker, with 1 to 16 inputs for each worker. */
    BAD_RUNS
  }

  private record FreeThread(WorkerPlan worker, long nanos) {}

  /** Draws the tasks of a job. */
  public static SimulatedJob draw(Scenario scenario, int workers, long seed) {
    var random = new SplittableRandom(seed);
    int count = TASKS_PER_WORKER * workers;
    var tasks = new ArrayList<Long>();
    for (int i = 0; i < count; i++) {
      double millis =
          switch (scenario) {
            case UNDECLARED, DECLARED -> 150 * Math.exp(random.nextGaussian());
            case MISPREDICTED -> i < count / 10 ? 0.1 : random.nextDouble(150, 250);
            case BAD_INPUTS -> random.nextInt(3) == 0 ? 0 : random.nextDouble(150, 250);
            case BAD_RUNS -> isInBadRun(i / workers) ? 0 : random.nextDouble(150, 250);
            case EQUAL, SLOW, SLOWDOWN, JOIN, FAILING, REPAIRED, HANGING, FAR ->
                random.nextDouble(150, 250);
          };
      tasks.add(Math.round(millis * 1e6));
    }
    return new SimulatedJob(scenario, workers, List.copyOf(tasks));
  }

  private static boolean isInBadRun(int percent) {
    int position = percent % 20 - 3;
    return position >= 0 && position < 1 << (percent / 20);
  }

  List<WorkerPlan> planWorkers() {
    return IntStream.range(0, workers).mapToObj(this::planWorker).toList();
  }

  private WorkerPlan planWorker(int worker) {
    boolean quarter = worker % 4 == 0;
    List<Fault> faults =
        switch (scenario) {
          case SLOW -> List.of(new Fault(Kind.SLOW, 0, WorkerPlan.FOREVER));
          case SLOWDOWN -> List.of(new Fault(Kind.SLOW, EVENT_NANOS, WorkerPlan.FOREVER));
          case JOIN -> List.of(new Fault(Kind.DEAD, 0, EVENT_NANOS));
          case FAILING -> List.of(new Fault(Kind.BROKEN, 0, WorkerPlan.FOREVER));
          case REPAIRED -> List.of(new Fault(Kind.BROKEN, 0, EVENT_NANOS));
          case HANGING -> List.of(new Fault(Kind.HANGING, 0, WorkerPlan.FOREVER));
          case EQUAL, UNDECLARED, DECLARED, MISPREDICTED, FAR, BAD_INPUTS, BAD_RUNS -> List.of();
        };
    boolean affected = scenario == Scenario.JOIN ? !quarter : quarter;
    long nanosPerByte = scenario == Scenario.FAR && quarter ? FAR_NANOS_PER_BYTE : 1;
    return new WorkerPlan(THREADS, MILLI / 2, nanosPerByte, 0, affected ? faults : List.of());
  }

  JobPlan planJob() {
    var payload = new Payload(new byte[scenario == Scenario.FAR ? 4_000_000 : 1]);
    var inputs = new ArrayList<JobPlan.Input>();
    for (long nanos : taskNanos) {
      ComputationCost cost =
          ComputationCost.cpu(Duration.ofNanos(scenario == Scenario.DECLARED ? nanos : 0));
      JobPlan.End end = nanos == 0 ? JobPlan.End.THROWS : JobPlan.End.RETURNS;
      inputs.add(new JobPlan.Input(nanos, cost, payload, end, null));
    }
    // Only a mapAll starts the longest inputs first, but it would end at the first failure.
    TaskGroup.Kind kind =
        scenario == Scenario.DECLARED ? TaskGroup.Kind.MAP_ALL : TaskGroup.Kind.MAP;
    return new JobPlan("job", kind, Options.DEFAULT, inputs);
  }

  /**
   * Returns the job's duration if each free thread of a sound worker takes the next task without
   * any delay.
   */
  long idealNanos() {
    return idealNanos(planWorkers(), taskNanos);
  }

  /** Returns that duration for these tasks, on workers with equally many threads. */
  static long idealNanos(List<WorkerPlan> plans, List<Long> taskNanos) {
    var free = new PriorityQueue<FreeThread>(Comparator.comparingLong(FreeThread::nanos));
    for (int i = 0; i < plans.size() * plans.getFirst().threads(); i++) {
      WorkerPlan worker = plans.get(i % plans.size());
      long soundNanos =
          Stream.of(Kind.DEAD, Kind.BROKEN, Kind.HANGING)
              .mapToLong(kind -> worker.endOf(kind, 0))
              .max()
              .orElseThrow();
      if (soundNanos < WorkerPlan.FOREVER && worker.nanosPerByte() < FAR_NANOS_PER_BYTE) {
        free.add(new FreeThread(worker, soundNanos));
      }
    }
    for (long nanos : taskNanos) {
      FreeThread next = free.remove();
      int factor = next.worker().has(Kind.SLOW, next.nanos()) ? WorkerPlan.SLOWDOWN : 1;
      free.add(new FreeThread(next.worker(), next.nanos() + factor * nanos));
    }
    return free.stream().mapToLong(FreeThread::nanos).max().orElseThrow();
  }
}
