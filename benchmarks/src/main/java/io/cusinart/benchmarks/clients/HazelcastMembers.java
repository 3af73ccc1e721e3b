package io.cusinart.benchmarks.clients;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A running cluster of Hazelcast, with the JVM's default heap and collector. Immutable.
 *
 * @param address the address of its first member
 */
public record HazelcastMembers(List<JavaProcess> processes, String address) {

  private static final String MAIN = "io.cusinart.benchmarks.peers.HazelcastMapMain";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /**
   * Starts the members, and waits until they have formed one cluster.
   *
   * @param home the project's directory
   * @param classes the class path of the tasks
   */
  public static HazelcastMembers start(BenchJvms jvms, Path home, String classes, int count) {
    List<Integer> ports = FreePorts.pick(count + 1);
    BenchmarkedSystem system = BenchmarkedSystem.HAZELCAST;
    JavaCommand member =
        JavaCommand.of(MAIN)
            .withClassPath(system.classPath(home) + File.pathSeparator + classes)
            .plusJvmArgs(system.jvmArgs());
    List<JavaProcess> members =
        IntStream.rangeClosed(1, count)
            .mapToObj(
                i -> Stream.concat(Stream.of(i), ports.stream()).map(String::valueOf).toList())
            .map(arguments -> jvms.start(member.withArgs(arguments)))
            .toList();
    List<String> lines =
        members.stream()
            .map(each -> each.awaitLine(line -> line.startsWith("ready with"), "ready", TIMEOUT))
            .toList();
    if (!lines.contains("ready with " + count)) {
      throw new MeasurementFailure("the Hazelcast members did not form one cluster: " + lines);
    }
    return new HazelcastMembers(members, MemberAddress.HOST + ":" + ports.get(1));
  }
}
