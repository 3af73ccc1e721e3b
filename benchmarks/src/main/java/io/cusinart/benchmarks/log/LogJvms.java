package io.cusinart.benchmarks.log;

import io.cusinart.benchmarks.harness.LogPeerMain;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The servers of one system, with temporary data directories, and its clients. Blocks. */
final class LogJvms implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  private final BenchJvms jvms;
  private final JavaCommand command;
  private final List<Integer> ports;

  LogJvms(JavaCommand command, Path parent, int members) {
    this.jvms = new BenchJvms("log", parent);
    this.command = command;
    this.ports = FreePorts.pick(2 * members);
  }

  Path directoryOf(int member) {
    return jvms.directory().resolve("m" + member);
  }

  private JavaProcess start(String action, int portCount, Object... more) {
    String list =
        ports.stream().limit(portCount).map(String::valueOf).collect(Collectors.joining(","));
    List<String> arguments =
        Stream.concat(Stream.of(action, list), Stream.of(more).map(String::valueOf)).toList();
    return jvms.start(command.withName(command.name() + "-" + action).withArgs(arguments));
  }

  /** Starts these servers, and waits until all listen. */
  List<JavaProcess> serve(IntStream members) {
    List<JavaProcess> started =
        members.mapToObj(each -> start("serve", ports.size(), each, directoryOf(each))).toList();
    started.forEach(each -> awaitLine(each, LogPeerMain.READY));
    return started;
  }

  /** Runs a client of the first servers, and returns its figures. */
  List<Double> run(String action, int servers, long argument) {
    String line = awaitLine(start(action, servers, argument), LogPeerMain.FIGURES);
    return Stream.of(line.split(" ", -1)).skip(1).map(Double::valueOf).toList();
  }

  private String awaitLine(JavaProcess process, String start) {
    try {
      return process.awaitLine(line -> line.startsWith(start), start, TIMEOUT);
    } catch (ProcessFailure failed) {
      throw new MeasurementFailure(process + " has not printed its " + start + jvms.lastLines());
    }
  }

  @Override
  public void close() {
    jvms.close();
  }
}
