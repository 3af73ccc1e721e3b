package io.cusinart.cli.admin;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.ProgramName;
import io.cusinart.cli.hosts.HostedLog;
import io.cusinart.cli.logging.NodeLogService.Query;
import io.cusinart.cli.logging.RotatedLog;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.Terminals;
import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.joining.client.ClusterProfile;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints or follows the log of a node. */
@Command(
    name = "logs",
    mixinStandardHelpOptions = true,
    description = "Prints or follows the log of a node.")
public final class LogsCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NODE", description = "The name of a worker, as `status` shows it.")
  private String name = "";

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "Begins with the last N lines. Default: 100.")
  private int lines = 100;

  @Option(
      names = {"-f", "--follow"},
      description = "Keeps printing new lines until Ctrl-C.")
  private boolean follow;

  @Mixin private Endpoint endpoint = new Endpoint();
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (name.contains("@")) {
      throw new IllegalArgumentException(
          "NODE must be the name of a worker, but %1$s names a program; `cusinart attach %1$s` prints its output"
              .formatted(ProgramName.parse(name)));
    }
    var node = new NodeId(name);
    var first = Query.ofLast(lines);
    if (endpoint.choice() instanceof ClusterFinder.Up up) {
      // The supervisor's file can be read even if the node or the whole cluster is down.
      Path file = RotatedLog.ofSupervised(up.directory().resolve(node.value())).file();
      if (Files.exists(file)) {
        new LogPrinter(query -> query.readFrom(file), out(), this::notice)
            .printFrom(first.readFrom(file), follow);
        return ExitStatus.DONE;
      }
    }
    try (var remote = new RemoteLog(endpoint, node)) {
      RotatedLog.Page page;
      try {
        page = remote.read(first);
      } catch (RuntimeFailure.Unavailable silent) {
        return readOverSsh(node, silent);
      }
      new LogPrinter(remote::read, out(), this::notice).printFrom(page, follow);
      return ExitStatus.DONE;
    }
  }

  private int readOverSsh(NodeId node, RuntimeFailure silent) {
    HostedLog log =
        (endpoint.choice() instanceof ClusterFinder.Profile(ClusterProfile profile)
                ? HostedLog.find(profile, node)
                : Optional.<HostedLog>empty())
            .orElseThrow(() -> silent);
    notice(node + " is down or does not send its log, so it is read over SSH");
    HostedLog.Tail tail = log.read(lines, this::notice);
    out().print(new String(tail.bytes(), Terminals.readable(System.out.charset())));
    out().flush();
    if (tail.cut() || follow) {
      notice("this is only the present end of %s on %s".formatted(tail.file(), node));
    }
    return follow ? ExitStatus.FAILED : ExitStatus.DONE;
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private void notice(String text) {
    spec.commandLine().getErr().println("cusinart logs: " + text);
  }
}
