package io.cusinart.benchmarks.counts;

import io.cusinart.benchmarks.harness.CountingAgent;
import io.cusinart.benchmarks.harness.CountsDriver;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.OperationCost;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import io.cusinart.benchmarks.peers.PeersBuild;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs a {@link CountsDriver} in a JVM whose counts do not depend on the machine. Immutable.
 *
 * @param home the project's directory
 */
public record CountsMeasurement(Path home) {

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** C2 would remove allocations at unpredictable times, and pools are sized by the processors. */
  private static final List<String> JVM_ARGS =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=240m",
          "-XX:ActiveProcessorCount=2",
          "-XX:MetaspaceSize=256m",
          "-Xms512m");

  /** Counts the operations of the build of Cusinart on this class path. Blocks. */
  public List<OperationCost> countCusinart(String classPath) throws IOException {
    return count(
        JavaCommand.of(CusinartCounts.class)
            .withClassPath(classPath)
            .plusJvmArgs(BenchmarkedSystem.CUSINART.jvmArgs()));
  }

  /** Counts the no-op of Hazelcast, which is built if necessary. Blocks. */
  public List<OperationCost> countHazelcast(Consumer<String> progress)
      throws IOException, InterruptedException {
    return count(
        JavaCommand.of(CountsDriver.class)
            .withClassPath(PeersBuild.classPathOf(home, "hazelcast", progress))
            .plusJvmArgs(BenchmarkedSystem.HAZELCAST.jvmArgs()));
  }

  private List<OperationCost> count(JavaCommand driver) throws IOException {
    try (var jvms = new BenchJvms("counts")) {
      Path directory = jvms.directory();
      List<Integer> ports = FreePorts.pick(2);
      JavaCommand command =
          Launcher.isolate(driver, directory)
              .withJava(home.resolve("benchmarks/on-one-processor"))
              .withEnvironment("JAVA_HOME", System.getProperty("java.home", ""))
              .plusJvmArgs(JVM_ARGS)
              .plusJvmArgs(CountingAgent.install(directory), "-Djava.io.tmpdir=" + directory)
              .withDirectory(directory)
              .withArgs(ports.getFirst() + "," + ports.getLast());
      JavaProcess process = jvms.start(command);
      int status = process.awaitExit(TIMEOUT);
      if (status != 0) {
        throw new MeasurementFailure(
            "%s exited with %s:\n  %s"
                .formatted(process, status, String.join("\n  ", process.lines())));
      }
      return Files.readAllLines(directory.resolve(CountsDriver.RESULTS)).stream()
          .map(OperationCost::parse)
          .toList();
    }
  }
}
