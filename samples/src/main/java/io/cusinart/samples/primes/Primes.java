package io.cusinart.samples.primes;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.samples.arguments.Arguments;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * A sample of {@link ExecutionEngine#mapAll}: counts the primes below a number, on a cluster of
 * three nodes in this JVM.
 *
 * <p>The work is divided into more parts than there are processors, and the runtime chooses the
 * nodes. The costs of the parts differ widely. {@link CountPrimes#estimateCost} tells them to the
 * scheduler before it has measured any.
 */
public final class Primes {

  private static final String USAGE = "primes [below] [parts]";
  private static final int NODES = 3;

  private Primes() {}

  /** Prints the count: {@code primes [below] [parts]}. Exits with 2 on bad arguments. */
  public static void main(String[] args) {
    System.exit(run(List.of(args), System.out, System.err));
  }

  static int run(List<String> args, PrintStream out, PrintStream err) {
    long below;
    List<Range> ranges;
    try {
      Arguments arguments = new Arguments(USAGE, args);
      below = arguments.number(0, "below", 20_000_000, 3, Range.MAX);
      int parts = (int) arguments.number(1, "parts", Math.min(200, below - 2), 1, 1_000_000);
      ranges = Ranges.split(below, parts);
    } catch (IllegalArgumentException e) {
      err.println("primes: " + e.getMessage());
      return 2;
    }
    try (LocalCluster cluster = Cusinart.local(NODES)) {
      long started = System.nanoTime();
      long count = count(cluster.engine(), ranges);
      Duration took = Duration.ofNanos(System.nanoTime() - started);
      out.printf(
          Locale.ROOT,
          "%,d primes below %,d, counted in %,d parts on %d nodes in %.1f s%n",
          count,
          below,
          ranges.size(),
          NODES,
          took.toMillis() / 1e3);
    }
    return 0;
  }

  /** Returns the number of primes in all ranges together. */
  static long count(ExecutionEngine engine, List<Range> ranges) {
    return engine.mapAll(new CountPrimes(), ranges).stream().mapToLong(Long::longValue).sum();
  }
}
