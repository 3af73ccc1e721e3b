package io.cusinart.benchmarks.raft;

import static java.util.Objects.requireNonNull;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.RaftPeerMain;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three JVMs with temporary data directories, and the numbers that they print. Not thread-safe. */
final class RaftJvms implements AutoCloseable {

  static final int MEMBERS = 3;

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final int MAX_LINES = 10_000;

  /** A line of one member, numbered from 1, without its first word. */
  record Numbers(int member, List<Double> values) {}

  private final BenchJvms jvms;
  private final String ports =
      FreePorts.pick(MEMBERS + 1).stream().map(String::valueOf).collect(Collectors.joining(","));
  private final Map<Integer, JavaProcess> processes = new HashMap<>();
  private final BlockingQueue<Numbers> lines = new LinkedBlockingQueue<>(MAX_LINES);
  private final JavaCommand command;
  private final List<String> arguments;

  /** Starts the JVMs, with these arguments after their index, ports and directory. */
  RaftJvms(JavaCommand command, Path parent, Object... arguments) {
    this.command = command;
    this.jvms = new BenchJvms("raft", parent);
    this.arguments = Stream.of(arguments).map(String::valueOf).toList();
    IntStream.rangeClosed(1, MEMBERS).forEach(this::start);
  }

  void start(int member) {
    var all =
        new ArrayList<>(
            List.of(
                Integer.toString(member),
                ports,
                jvms.directory().resolve("m" + member).toString()));
    all.addAll(arguments);
    JavaProcess process = jvms.start(command.withName("m" + member).withArgs(all));
    processes.put(member, process);
    process.onLine(line -> {
      if (line.startsWith(RaftPeerMain.FIGURES) || line.startsWith(ShardLoadMain.PROGRESS)) {
        var _ =
            lines.offer(
                new Numbers(
                    member, Stream.of(line.split(" ", -1)).skip(1).map(Double::valueOf).toList()));
      }
    });
  }

  void kill(int member) {
    JavaProcess process = requireNonNull(processes.remove(member));
    process.kill();
    process.awaitExit(TIMEOUT);
  }

  /** Waits for the next line of any member. */
  Numbers next() throws InterruptedException {
    for (long second = 0; second < TIMEOUT.toSeconds(); second++) {
      processes.values().forEach(RaftJvms::requireAlive);
      Numbers line = lines.poll(1, TimeUnit.SECONDS);
      if (line != null) {
        return line;
      }
    }
    throw new MeasurementFailure(
        "no member has printed a figure for %d s".formatted(TIMEOUT.toSeconds()));
  }

  private static void requireAlive(JavaProcess process) {
    if (!process.alive()) {
      throw new MeasurementFailure(
          "%s has ended:%n%s".formatted(process, String.join("\n", process.lines())));
    }
  }

  @Override
  public void close() {
    jvms.close();
  }
}
