package io.cusinart.benchmarks.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/**
 * The tasks and workers of a simulated job. Immutable.
 *
 * @param taskNanos run time of each task on a worker of normal speed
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
    MISPREDICTED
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
            case EQUAL, SLOW, SLOWDOWN, JOIN -> random.nextDouble(150, 250);
          };
      tasks.add(Math.round(millis * 1e6));
    }
    return new SimulatedJob(scenario, workers, List.copyOf(tasks));
  }

  long joinNanos(int worker) {
    return scenario == Scenario.JOIN && worker % 4 != 0 ? EVENT_NANOS : 0;
  }

  long runNanos(int task, int worker, long startNanos) {
    boolean slowed =
        scenario == Scenario.SLOW || (scenario == Scenario.SLOWDOWN && startNanos >= EVENT_NANOS);
    return taskNanos.get(task) * (slowed && worker % 4 == 0 ? SLOWDOWN : 1);
  }

  /** Returns the job's duration if each free thread takes the next task without any delay. */
  long idealNanos() {
    var free = new PriorityQueue<FreeThread>(Comparator.comparingLong(FreeThread::nanos));
    for (int i = 0; i < workers * THREADS; i++) {
      free.add(new FreeThread(i % workers, joinNanos(i % workers)));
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
