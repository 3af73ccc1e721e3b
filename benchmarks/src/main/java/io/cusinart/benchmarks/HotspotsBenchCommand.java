package io.cusinart.benchmarks;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.cluster.BenchCluster;
import io.cusinart.benchmarks.measure.Column;
import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.core.internal.debug.CommandJson;
import io.cusinart.core.internal.debug.HotspotCommands;
import io.cusinart.core.operator.OperatorClient;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures the cost of profiling. */
@Command(
    name = "hotspots",
    mixinStandardHelpOptions = true,
    description = "Measures a job on three workers that are profiled, compared with the same job.")
final class HotspotsBenchCommand implements Callable<Integer> {
  private static final int WARM_UP_JOBS = 3;

  @Option(names = "--rounds", description = "Pairs of jobs. Default: 9.")
  private int rounds = 9;

  @Spec private CommandSpec spec;

  /** A fixed amount of work that allocates and has deep stacks. */
  record Validate() implements DistributedComputation<Integer, Long> {
    @Override
    public Long execute(Integer count, TaskContext context) {
      return IntStream.range(0, count)
          .filter(i -> Pattern.matches("[\\w.]+@(?:[a-z]+\\.)+org", i + "@example.org"))
          .count();
    }
  }

  @Override
  public Integer call() {
    BenchPlan.checkRange("--rounds", rounds, 1, 1_000);
    PrintWriter out = spec.commandLine().getOut();
    Machine.lines().forEach(out::println);
    var ratios = new ArrayList<Double>();
    try (var cluster = BenchCluster.start(Column.CHANNEL, 3, List.of())) {
      IntStream.range(0, WARM_UP_JOBS).forEach(_ -> secondsOfJob(cluster));
      for (int round = 1; round <= rounds; round++) {
        double plain = secondsOfJob(cluster);
        send(cluster, HotspotCommands.START);
        double profiled = secondsOfJob(cluster);
        send(cluster, HotspotCommands.FETCH);
        ratios.add(profiled / plain);
        out.printf(Locale.ROOT, "round %d: %.2f s, profiled %.2f s%n", round, plain, profiled);
      }
    }
    out.printf(Locale.ROOT, "profiled / plain: %.3f (median)%n", Medians.of(ratios).orElseThrow());
    return 0;
  }

  private static double secondsOfJob(BenchCluster cluster) {
    long start = System.nanoTime();
    var _ = cluster.engine().mapAll(new Validate(), Collections.nCopies(2_000, 4_000));
    return (System.nanoTime() - start) / 1e9;
  }

  /** Sends a verb to all workers, and repeats it while they reply with bytes of a recording. */
  private static void send(BenchCluster cluster, String verb) {
    String request = CommandJson.write(new HotspotCommands.Request("bench"));
    for (String address : cluster.addresses()) {
      try (var client = OperatorClient.of(address, cluster.clientSettings())) {
        String reply;
        do {
          reply = client.query(HotspotCommands.SERVICE, verb, request, HotspotCommands.LEASE);
        } while (reply.matches("\"[^\"]+\""));
      }
    }
  }
}
