package io.cusinart.cli.hosts;

import io.cusinart.cli.terminal.ExitStatus;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** The problems of one or several hosts, one line each. */
final class HostFailureException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  HostFailureException(SshHost host, String problem) {
    super(host.name() + ": " + problem);
  }

  HostFailureException(List<String> problems) {
    super(String.join("\n", problems));
  }

  List<String> problems() {
    return String.valueOf(getMessage()).lines().toList();
  }

  /** Prints the problems as errors of a command, and returns its exit status. */
  int report(CommandSpec command) {
    problems()
        .forEach(line ->
            command.commandLine().getErr().printf("%s: %s%n", command.qualifiedName(), line));
    return ExitStatus.FAILED;
  }
}
