package io.cusinart.benchmarks;

import io.cusinart.benchmarks.log.LogMeasurement;
import io.cusinart.benchmarks.peers.PeersBuild;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench log}: compares the commit log with Apache Kafka. */
@Command(
    name = "log",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Measures the commit log over gRPC, and Apache Kafka with an fsync for each batch.")
final class LogBenchCommand implements Callable<Integer> {

  @Option(names = "--servers", split = ",", description = "Sizes of the clusters, each 1 or 3.")
  private List<Integer> servers = List.of(1, 3);

  @Option(names = "--rounds", description = "Turns of each system; 0 for no comparison.")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      description = "Length of a measurement, after twice that of warm-up.")
  private int seconds = 5;

  @Option(names = "--alone", description = "Leaves Kafka out.")
  private boolean alone;

  @Option(
      names = "--large",
      paramLabel = "GB",
      description = "Also measures a log of this size, which needs twice that on the disk.")
  private int largeGigabytes;

  @Option(names = "--dir", description = "A directory on the disk that takes the logs.")
  private Path data = Path.of(System.getProperty("java.io.tmpdir", "."));

  @Option(names = "--jvm-arg", paramLabel = "ARG", description = "For all JVMs; may be repeated.")
  private List<String> jvmArgs = new ArrayList<>();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    RaftBenchCommand.requireRange("--seconds", seconds, 1, 60);
    RaftBenchCommand.requireRange("--rounds", rounds, 0, 100);
    RaftBenchCommand.requireRange("--large", largeGigabytes, 0, 1_000);
    if (!Set.of(1, 3).containsAll(servers)) {
      throw new IllegalArgumentException("--servers must be 1, 3 or 1,3 but is " + servers);
    }
    PrintWriter out = spec.commandLine().getOut();
    Consumer<String> progress = spec.commandLine().getErr()::println;
    var measurement = new LogMeasurement(Duration.ofSeconds(seconds), data, jvmArgs, progress);
    Machine.lines().forEach(each -> out.println("* " + each));
    if (rounds > 0) {
      Optional<String> kafka =
          alone
              ? Optional.empty()
              : Optional.of(PeersBuild.classPathOf(ResultsFile.home(), "kafka", progress));
      for (int each : servers) {
        out.println();
        measurement.compare(each, rounds, kafka).forEach(out::println);
      }
    }
    if (largeGigabytes > 0) {
      out.println();
      measurement.measureLarge(largeGigabytes * 1_000_000_000L).forEach(out::println);
    }
    return 0;
  }
}
