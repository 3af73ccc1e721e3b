package io.cusinart.benchmarks;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.JobScenario;
import java.io.IOException;
import java.util.List;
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

  @Mixin private final PeersOptions options = new PeersOptions(1, 10);

  @Option(
      names = "--scenarios",
      paramLabel = "A,B",
      description =
          "Any of equal, slow, slowdown, undeclared, declared, submitters, noop, long, join, kill."
              + " Default: all except long, which takes six minutes per system.")
  private @Nullable String scenarios;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    List<JobScenario> selected =
        scenarios == null ? JobScenario.defaults() : JobScenario.parse(scenarios);
    return options.run(BenchmarkSuite.JOBS, selected, spec);
  }
}
