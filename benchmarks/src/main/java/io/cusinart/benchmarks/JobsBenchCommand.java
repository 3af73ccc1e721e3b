package io.cusinart.benchmarks;

import io.cusinart.benchmarks.engine.IsolationMeasurement;
import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.SlowLink;
import io.cusinart.benchmarks.measure.ComparisonMethod;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.peers.PeersSetup;
import io.cusinart.benchmarks.placement.JobSimulation;
import io.cusinart.benchmarks.placement.ScaleSimulation;
import io.cusinart.benchmarks.placement.SimulatedJob;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench jobs}: compares whole jobs with an ideal queue and with other systems. */
@Command(
    name = "jobs",
    mixinStandardHelpOptions = true,
    description =
        "Times whole jobs on Cusinart, Hazelcast and Ignite, relative to one ideal shared queue.")
final class JobsBenchCommand implements Callable<Integer> {

  private static final List<Integer> SIZES = List.of(10, 100, 1_000);
  private static final int TASKS_PER_THREAD = 10;

  @Mixin private final PeersOptions options = new PeersOptions(3, 10);

  @Option(
      names = "--scenarios",
      paramLabel = "A,B",
      description =
          "Any of equal, slow, slowdown, undeclared, declared, submitters, noop, long, fail,"
              + " fail_retry, hang, hang_retry, far, join, restart, kill. Default: all except long, which"
              + " takes six minutes per system, and far, which needs a network namespace.")
  private @Nullable String scenarios;

  @Option(
      names = "--simulate",
      description = "Simulates the scheduler with 10, 100 and 1,000 workers instead.")
  private boolean simulate;

  @Option(
      names = "--isolation",
      description = "Compares jobs in child JVMs with the same jobs in their worker instead.")
  private boolean isolation;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    if (simulate || isolation) {
      if (spec.commandLine().getParseResult().matchedOptions().size() > 1) {
        throw new IllegalArgumentException(
            (simulate ? "--simulate" : "--isolation") + " takes no other option; leave them out");
      }
      PrintWriter out = spec.commandLine().getOut();
      if (simulate) {
        printScale(out);
        printSimulation(out);
      } else {
        Machine.lines().forEach(out::println);
        IsolationMeasurement.run(
            new Launcher(Path.of(System.getProperty("bench.home", ".")).toAbsolutePath()),
            out::println);
      }
      return 0;
    }
    List<JobScenario> selected =
        scenarios == null ? JobScenario.defaults() : JobScenario.parse(scenarios);
    if (selected.contains(JobScenario.FAR)) {
      SlowLink.requirePrivateNetwork();
    }
    return options.run(
        BenchmarkSuite.JOBS, selected, PeersSetup.untuned(ComparisonMethod.SEQUENTIAL), spec);
  }

  private static void printScale(PrintWriter out) {
    out.printf(
        "simulated workers of %s threads, with %s tasks of about 10 s for each thread; seed 1%n",
        ScaleSimulation.THREADS, TASKS_PER_THREAD);
    out.println("job      workers  slots in use  time / ideal  submitter's CPU time for a task");
    out.flush();
    for (String job : List.of("mapAll", "stream")) {
      boolean stream = job.equals("stream");
      // The JIT compiler warms up for the code of small and of large clusters.
      SIZES.subList(0, 2).forEach(workers -> simulateTasks(stream, workers));
      for (int workers : SIZES) {
        ScaleSimulation.Result result = simulateTasks(stream, workers);
        out.printf(
                Locale.ROOT,
                "%-8s %7d %11.1f %% %13.3f %9.0f us%n",
                job,
                workers,
                100 * result.slotsInUse(),
                result.ratioToIdeal(),
                result.cpuNanosPerTask() / 1e3)
            .flush();
      }
    }
    out.println();
  }

  /** Repeats the job of a small cluster, and returns the run with the median CPU time. */
  private static ScaleSimulation.Result simulateTasks(boolean stream, int workers) {
    int runs = Math.max(1, 300 / workers);
    return Stream.generate(() -> ScaleSimulation.simulate(stream, workers, TASKS_PER_THREAD, 1))
        .limit(runs)
        .sorted(Comparator.comparingDouble(ScaleSimulation.Result::cpuNanosPerTask))
        .toList()
        .get(runs / 2);
  }

  private static void printSimulation(PrintWriter out) {
    out.println("simulated job time divided by that of one ideal shared queue; 2 threads, seed 1");
    out.printf("%-14s", "workers");
    SIZES.forEach(workers -> out.printf(Locale.ROOT, "%7d", workers));
    for (SimulatedJob.Scenario scenario : SimulatedJob.Scenario.values()) {
      out.printf("%n%-14s", scenario.name().toLowerCase(Locale.ROOT));
      for (int workers : SIZES) {
        out.printf(Locale.ROOT, "%7.2f", JobSimulation.ratioToIdeal(scenario, workers, 1)).flush();
      }
    }
    out.printf("%n").flush();
  }
}
