package io.cusinart.benchmarks;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code cusinart bench granularity}: compares the overhead per task with other systems. */
@Command(
    name = "granularity",
    mixinStandardHelpOptions = true,
    description = "Measures the overhead for tasks of 10 µs to 10 ms, beside Hazelcast and Ignite.")
final class GranularityBenchCommand implements Callable<Integer> {

  @Mixin private final PeersOptions options = new PeersOptions(3, 4);

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    return options.run(BenchmarkSuite.GRANULARITY, List.of(), spec);
  }
}
