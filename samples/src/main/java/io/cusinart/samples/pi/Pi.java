package io.cusinart.samples.pi;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.samples.arguments.Arguments;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;

/**
 * A sample of a lambda as computation: estimates π from random points, on a cluster of three nodes
 * in this JVM.
 *
 * <p>The runtime sends a lambda to other nodes together with the values that it captures. Results
 * from random numbers can be reproduced if the seeds are part of the input (see {@link
 * PointBatch}). The computation declares no cost; the scheduler learns it from the first batches.
 */
public final class Pi {

  private static final String USAGE = "pi [samples] [tasks] [seed]";
  private static final int NODES = 3;

  private Pi() {}

  /** Prints the estimate: {@code pi [samples] [tasks] [seed]}. Exits with 2 on bad arguments. */
  public static void main(String[] args) {
    System.exit(run(List.of(args), System.out, System.err));
  }

  static int run(List<String> args, PrintStream out, PrintStream err) {
    List<PointBatch> batches;
    try {
      Arguments arguments = new Arguments(USAGE, args);
      long samples = arguments.number(0, "samples", 100_000_000, 1, 1_000_000_000_000L);
      int tasks = (int) arguments.number(1, "tasks", 100, 1, 1_000_000);
      long seed = arguments.number(2, "seed", 42, Long.MIN_VALUE, Long.MAX_VALUE);
      batches = PointBatch.split(seed, samples, tasks);
    } catch (IllegalArgumentException e) {
      err.println("pi: " + e.getMessage());
      return 2;
    }
    try (LocalCluster cluster = Cusinart.local(NODES)) {
      Estimate estimate = estimate(cluster.engine(), batches);
      out.printf(
          Locale.ROOT,
          "pi is about %.6f, give or take %.6f (standard error of %,d samples)%n",
          estimate.pi(),
          estimate.standardError(),
          estimate.samples());
    }
    return 0;
  }

  /** Runs all batches and combines their results. */
  static Estimate estimate(ExecutionEngine engine, List<PointBatch> batches) {
    long samples = batches.stream().mapToLong(PointBatch::samples).sum();
    long inside = engine.mapAll(pointsInside(), batches).stream().mapToLong(Long::longValue).sum();
    return new Estimate(samples, inside);
  }

  /** Returns the computation, which counts the points of a batch in the quarter circle. */
  static DistributedComputation<PointBatch, Long> pointsInside() {
    int pointsPerCheck = 1 << 16; // captured by the lambda, so it is sent with it
    return (batch, context) -> {
      SplittableRandom random = new SplittableRandom(batch.seed());
      long inside = 0;
      for (long i = 0; i < batch.samples(); i++) {
        double x = random.nextDouble();
        double y = random.nextDouble();
        if (x * x + y * y < 1) {
          inside++;
        }
        if (i % pointsPerCheck == 0 && context.cancelled()) {
          throw new CancellationException("cancelled at point %d of %s".formatted(i, batch));
        }
      }
      return inside;
    };
  }
}
