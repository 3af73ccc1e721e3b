package io.cusinart.benchmarks;

import io.cusinart.benchmarks.engine.IsolationMeasurement;
import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.SlowLink;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.placement.JobSimulation;
import io.cusinart.benchmarks.placement.SimulatedJob;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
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

  @Mixin private final PeersOptions options = new PeersOptions(3, 10);

  @Option(
      names = "--scenarios",
      paramLabel = "A,B",
      description =
          "Any of equal, slow, slowdown, undeclared, declared, submitters, noop, long, fail,"
              + " fail_retry, hang, hang_retry, far, join, restart, gone, kill. Default: all except long, which"
              + " takes six minutes per system, far, which needs a network namespace, and gone, which"
              + " excludes restart and kill.")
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
    return options.run(BenchmarkSuite.JOBS, selected, spec);
  }

  private static void printSimulation(PrintWriter out) {
    List<Integer> sizes = List.of(10, 100, 1_000);
    out.println("simulated job time divided by that of one ideal shared queue; seed 1");
    out.printf("%-14s", "workers");
    sizes.forEach(workers -> out.printf(Locale.ROOT, "%7d", workers));
    for (SimulatedJob.Scenario scenario : SimulatedJob.Scenario.values()) {
      out.printf("%n%-14s", scenario.name().toLowerCase(Locale.ROOT));
      for (int workers : sizes) {
        out.printf(Locale.ROOT, "%7.2f", JobSimulation.ratioToIdeal(scenario, workers, 1)).flush();
      }
    }
    out.printf("%n").flush();
  }
}
