package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.SECOND;

import io.cusinart.api.Options;
import io.cusinart.core.submission.TaskGroup;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A seeded simulation of a long job on equal workers of 32 threads, which shows whether one
 * submitter fills a cluster, and at what cost. Stateless.
 */
public final class ScaleSimulation {

  /** The threads of each worker. */
  public static final int THREADS = 32;

  private static final long MIN_TASK_NANOS = 15 * SECOND / 2;
  private static final long MAX_TASK_NANOS = 25 * SECOND / 2;

  /**
   * The result of a job.
   *
   * @param slotsInUse the mean share of the threads that ran a task, until the last task started
   * @param ratioToIdeal its duration divided by its duration with one ideal shared queue
   * @param cpuNanosPerTask the real CPU time of the submitter, without encoding and sockets
   */
  public record Result(double slotsInUse, double ratioToIdeal, double cpuNanosPerTask) {}

  private ScaleSimulation() {}

  /** Runs a {@code stream} or a {@code mapAll} whose tasks take 7.5 to 12.5 s. */
  public static Result simulate(boolean stream, int workers, int tasksPerThread, long seed) {
    List<WorkerPlan> plans = Collections.nCopies(workers, WorkerPlan.near(THREADS));
    List<Long> taskNanos =
        new SplittableRandom(seed)
            .longs((long) workers * THREADS * tasksPerThread, MIN_TASK_NANOS, MAX_TASK_NANOS)
            .boxed()
            .toList();
    List<JobPlan.Input> inputs =
        taskNanos.stream().map(nanos -> JobPlan.Input.of(nanos, JobPlan.End.RETURNS)).toList();
    TaskGroup.Kind kind = stream ? TaskGroup.Kind.STREAM : TaskGroup.Kind.MAP_ALL;
    var cluster = new ClusterModel(plans, seed);
    cluster.submitterCpu.enable();
    cluster.addProgram(0, 0, List.of(new JobPlan("job", kind, Options.DEFAULT, inputs)));
    List<InputRun> runs = cluster.run().allInputs().toList();
    if (runs.size() != inputs.size() || !runs.stream().allMatch(InputRun::isCompleted)) {
      throw new IllegalStateException("the simulated job has not completed");
    }
    return new Result(
        meanRunning(runs) / (workers * THREADS),
        (double) cluster.clock.nanoTime() / SimulatedJob.idealNanos(plans, taskNanos),
        (double) cluster.submitterCpu.nanos() / inputs.size());
  }

  /**
   * Returns the mean number of running tasks, from the start of the job to that of its last task.
   */
  private static double meanRunning(List<InputRun> runs) {
    long lastStart = runs.stream().mapToLong(ScaleSimulation::startOf).max().orElseThrow();
    return runs.stream()
            .mapToDouble(run -> (double) Math.min(run.plan.nanos(), lastStart - startOf(run)))
            .sum()
        / (double) lastStart;
  }

  private static long startOf(InputRun run) {
    return run.starts.getLast().nanos();
  }
}
