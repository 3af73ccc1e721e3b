package io.cusinart.benchmarks;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.peers.PeersSetup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench tasks}: compares the cost of a no-op with Hazelcast's. */
@Command(
    name = "tasks",
    mixinStandardHelpOptions = true,
    description =
        "Measures no-ops in new and in warm JVMs with default options, in turns with Hazelcast.")
final class TasksBenchCommand implements Callable<Integer> {

  @Mixin private final PeersOptions options = new PeersOptions(3, 2);

  @Mixin private final ComparisonOptions comparison = new ComparisonOptions();

  @Option(names = "--workers", description = "Workers of each system. Default: ${DEFAULT-VALUE}.")
  private int workers = 1;

  @Option(
      names = "--jvm-arg",
      paramLabel = "OPTION",
      description = "An option for the JVMs of all systems. Repeatable.")
  private List<String> jvmArgs = new ArrayList<>();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    Arguments.checkRange("--workers", workers, 1, 16);
    var setup = new PeersSetup(comparison.method(), workers, jvmArgs);
    return options.run(BenchmarkSuite.TASK_COST, List.of(), setup, spec);
  }
}
