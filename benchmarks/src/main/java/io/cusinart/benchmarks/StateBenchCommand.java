package io.cusinart.benchmarks;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench state}: compares replicated counters with other systems. */
@Command(
    name = "state",
    mixinStandardHelpOptions = true,
    description =
        "Measures counters of ours, Hazelcast, Infinispan, Ignite and raw Pekko back to back.")
final class StateBenchCommand implements Callable<Integer> {

  @Mixin private final PeersOptions options = new PeersOptions(3, 5);

  @Option(
      names = "--part",
      description =
          "What is measured: members (increments and puts on a member), clients (a thin client, beside Hazelcast's) or growth (costs by size and age). Default: ${DEFAULT-VALUE}.")
  private String part = "members";

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    BenchmarkSuite suite =
        switch (part) {
          case "members" -> BenchmarkSuite.STATE;
          case "clients" -> BenchmarkSuite.STATE_CLIENTS;
          case "growth" -> BenchmarkSuite.STATE_GROWTH;
          default ->
              throw new IllegalArgumentException(
                  "--part must be members, clients or growth but is [%s]".formatted(part));
        };
    return options.run(suite, List.of(), spec);
  }
}
