package io.cusinart.benchmarks;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.peers.PeersSetup;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code cusinart bench peers}: compares task execution with other systems. */
@Command(
    name = "peers",
    mixinStandardHelpOptions = true,
    description = "Measures ours, Hazelcast, Coherence, Infinispan, Ignite and raw Pekko in turns.")
final class PeersCommand implements Callable<Integer> {

  @Mixin private final PeersOptions options = new PeersOptions(3, 5);

  @Mixin private final ComparisonOptions comparison = new ComparisonOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    return options.run(
        BenchmarkSuite.TASKS, List.of(), PeersSetup.untuned(comparison.method()), spec);
  }
}
