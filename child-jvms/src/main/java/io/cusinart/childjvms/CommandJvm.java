package io.cusinart.childjvms;

import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaCommand;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Runs the {@code cusinart} command in a child JVM. Names the main class as text, because that
 * class depends on all subcommands.
 */
public final class CommandJvm {

  /**
   * The variables that hold a worker's own heap, agents and ports, which its children must lack.
   */
  public static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private CommandJvm() {}

  /** Returns the directory of a worker's certificate, which its children use; empty without TLS. */
  public static Optional<Path> certificateOf(NodeSettings worker) {
    Path directory = Path.of(worker.kernel().tls().directory()).toAbsolutePath();
    Path own = directory.resolve(worker.name().value());
    return Optional.of(Files.isDirectory(own) ? own : directory)
        .filter(_ -> worker.kernel().tls().enabled());
  }

  /** Returns the command line with the class path of this process, and without arguments. */
  public static JavaCommand create() {
    return JavaCommand.of("io.cusinart.cli.Main")
        .withName("Main")
        .plusJvmArgs(crashReportOptions());
  }

  /**
   * Returns the options by which the launcher sends this JVM's crash reports to a private place.
   */
  public static List<String> crashReportOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(each -> each.startsWith("-XX:ErrorFile=") || each.startsWith("-XX:ReplayDataFile="))
        .toList();
  }
}
