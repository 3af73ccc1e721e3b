package io.cusinart.benchmarks.placement;

import io.cusinart.core.settings.SubmissionSettings;
import java.util.List;

/**
 * A seeded discrete-event simulation of one job. The submitter is the engine's own; workers, links
 * and time are simulated. Stateless.
 */
public final class JobSimulation {

  /**
   * The result of a job.
   *
   * @param ratioToIdeal its duration divided by its duration with one ideal shared queue
   * @param lostInputs the inputs that have failed or hung because of their worker
   */
  public record Result(double ratioToIdeal, int lostInputs) {}

  /** The default limit for the bytes in flight would let only 48 of the large inputs run. */
  private static final long FAR_BYTES = 64L << 30;

  private JobSimulation() {}

  /** Returns the duration of a job divided by its duration with one ideal shared queue. */
  public static double ratioToIdeal(SimulatedJob.Scenario scenario, int workers, long seed) {
    return simulate(scenario, workers, seed).ratioToIdeal();
  }

  /** Runs a job without retries and hedging, which continues after failures. */
  public static Result simulate(SimulatedJob.Scenario scenario, int workers, long seed) {
    SimulatedJob job = SimulatedJob.draw(scenario, workers, seed);
    var cluster = new ClusterModel(job.planWorkers(), seed);
    if (scenario == SimulatedJob.Scenario.FAR) {
      double hedgeBudget = cluster.execution.submission().hedgeBudget();
      cluster.execution =
          cluster.execution.withSubmission(new SubmissionSettings(0, FAR_BYTES, hedgeBudget));
    }
    cluster.addProgram(0, 0, List.of(job.planJob()));
    cluster.runUntil(() -> !cluster.jobs.isEmpty());
    JobRun run = cluster.jobs.getFirst();
    cluster.runUntil(() -> run.endedInputs() + cluster.parkedBodies >= run.inputs.size());
    int lost = (int) run.inputs.stream().filter(input -> input.harmed).count();
    return new Result((double) cluster.clock.nanoTime() / job.idealNanos(), lost);
  }
}
