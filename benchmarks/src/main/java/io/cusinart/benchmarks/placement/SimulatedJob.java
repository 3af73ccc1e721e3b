package io.cusinart.benchmarks.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * The tasks and workers of a simulated job. Immutable.
 *
 * @param taskNanos run time of each task on a worker of normal speed; 0 for a bad input
 */
public record SimulatedJob(Scenario scenario, int workers, List<Long> taskNanos) {
  static final int THREADS = 2;
  static final long EVENT_NANOS = 2_000_000_000;
  private static final int TASKS_PER_WORKER = 100;
  private static final int SLOWDOWN = 4;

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

  private record FreeThread(int worker, long nanos) {}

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

  boolean isBroken(int worker, long nanos) {
    return worker % 4 == 0
        && (scenario == Scenario.FAILING || (scenario == Scenario.REPAIRED && nanos < EVENT_NANOS));
  }

  boolean hangs(int worker) {
    return scenario == Scenario.HANGING && worker % 4 == 0;
  }

  int inputBytes() {
    return scenario == Scenario.FAR ? 4_000_000 : 0;
  }

  /** Returns the time for which an input occupies the link to a worker. */
  long transferNanos(int worker) {
    return inputBytes() * (worker % 4 == 0 ? 800L : 1L);
  }

  long joinNanos(int worker) {
    return scenario == Scenario.JOIN && worker % 4 != 0 ? EVENT_NANOS : 0;
  }

  long runNanos(int task, int worker, long startNanos) {
    boolean slowed =
        scenario == Scenario.SLOW || (scenario == Scenario.SLOWDOWN && startNanos >= EVENT_NANOS);
    return taskNanos.get(task) * (slowed && worker % 4 == 0 ? SLOWDOWN : 1);
  }

  /**
   * Returns the job's duration if each free thread of a sound worker takes the next task without
   * any delay.
   */
  long idealNanos() {
    var free = new PriorityQueue<FreeThread>(Comparator.comparingLong(FreeThread::nanos));
    for (int i = 0; i < workers * THREADS; i++) {
      int worker = i % workers;
      if (!isBroken(worker, EVENT_NANOS) && !hangs(worker) && transferNanos(worker) < EVENT_NANOS) {
        free.add(new FreeThread(worker, isBroken(worker, 0) ? EVENT_NANOS : joinNanos(worker)));
      }
    }
    for (int task = 0; task < taskNanos.size(); task++) {
      FreeThread next = free.remove();
      free.add(
          new FreeThread(
              next.worker(), next.nanos() + runNanos(task, next.worker(), next.nanos())));
    }
    return free.stream().mapToLong(FreeThread::nanos).max().orElseThrow();
  }
}
