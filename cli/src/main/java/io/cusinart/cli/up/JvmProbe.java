package io.cusinart.cli.up;

import io.cusinart.cli.options.ConfigOption;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ParentWatch;
import io.cusinart.process.ProcessFailure;
import io.cusinart.process.ProcessGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Tries the user's JVM options before any node starts, since each node would fail on a bad one
 * again and again. Only the JVM can tell which options it accepts.
 */
final class JvmProbe {
  private static final String READY = "the JVM options are valid";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int MAX_REPORTED_LINES = 3;

  /** Output of a JVM that does not help to find the bad option. */
  private static final Pattern NOISE =
      Pattern.compile(
          "|\\s.*|(NOTE: )?Picked up .*|Error: (Could not create|A fatal exception).*"
              + "|Error occurred during initialization.*");

  private JvmProbe() {}

  /** Reads the settings of a node, and then waits to be killed. Takes {@code --config}. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    try {
      var _ = CommandLine.populateCommand(new ConfigOption(), args).settings();
    } catch (RuntimeException invalid) {
      System.out.println(invalid.getMessage());
      return;
    }
    System.out.println(READY);
    ProcessHandle.current().parent().ifPresent(JvmProbe::awaitExit);
  }

  /** Keeps the ports of this JVM bound until `up` has tried the others, and kills it or ends. */
  private static void awaitExit(ProcessHandle up) {
    var _ = up.onExit().completeOnTimeout(up, 2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /**
   * Starts JVMs like those of the nodes; two at once for several nodes, because an option may claim
   * a port. Blocks.
   *
   * @throws IllegalArgumentException with the JVM's message, if it does not start
   */
  static void check(NodeProcessCommands commands, int nodes, List<String> configArguments) {
    check(commands, nodes, configArguments, TIMEOUT);
  }

  /** Checks the options, and accepts them if a JVM is still starting after this time. */
  static void check(
      NodeProcessCommands commands, int nodes, List<String> configArguments, Duration timeout) {
    JavaCommand command = commands.jvm(JvmProbe.class).withArgs(configArguments);
    try (ProcessGroup group = ProcessGroup.open()) {
      Stream.generate(() -> group.start(command))
          .limit(Math.clamp(nodes, 1, 2))
          .toList()
          .forEach(probe -> awaitReady(probe, timeout));
    }
  }

  private static void awaitReady(JavaProcess probe, Duration timeout) {
    try {
      var _ = probe.awaitLine(line -> line.endsWith(READY), "its start", timeout);
    } catch (ProcessFailure failed) {
      if (probe.alive()) {
        // A JVM exits on a bad option. This one is slow, and `up` waits for slow nodes itself.
        return;
      }
      String output =
          probe.lines().stream()
              .filter(NOISE.asMatchPredicate().negate())
              .limit(MAX_REPORTED_LINES)
              .collect(Collectors.joining("; "));
      throw new IllegalArgumentException(
          "a node's JVM does not start with these options (%s); correct --jvm-option or --heap"
              .formatted(output.isEmpty() ? "it printed nothing" : output),
          failed);
    }
  }
}
