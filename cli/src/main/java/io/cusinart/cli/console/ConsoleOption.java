package io.cusinart.cli.console;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.cli.up.SupervisorConsole;
import io.cusinart.core.console.ConsoleClient;
import io.cusinart.core.console.ConsoleSocket;
import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.joining.client.UpClusters;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.support.text.ShellWords;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Selects a node's console: that of a data directory, of a node started by {@code up}, or of a node
 * on another machine.
 */
final class ConsoleOption {

  @Option(
      names = "--dir",
      description =
          "The --dir of `up`, or the --data of one node. Default: cusinart-data, the profile of `up --hosts`, or your only running `up`.")
  private @Nullable Path given;

  @Option(names = "--at", paramLabel = "HOST:PORT", description = "Address of the node to ask.")
  private @Nullable String at;

  @Mixin private TlsOption tls = new TlsOption();

  @Option(names = "--node", paramLabel = "NAME", description = "Name of a node started by `up`.")
  private @Nullable String node;

  /**
   * Creates a client of the selected console. If {@code up} runs several nodes and none is named,
   * this is the first that is up, and its name is printed on {@code err}.
   *
   * @throws RuntimeFailure.Unavailable if no such node is up
   * @throws RuntimeFailure.Invalid if no node has the given name
   */
  private ConsoleClient client(Path directory, PrintWriter err) {
    if (node == null && isDataDirectory(directory)) {
      return new ConsoleClient(directory);
    }
    List<NodeStatus> known = ClusterFile.read(directory).nodes();
    NodeStatus chosen = choose(known, directory);
    if (node == null && known.size() > 1) {
      err.printf("cusinart ctl: connected to %s; --node NAME selects another%n", chosen.name());
    }
    Path socket = Path.of(Objects.requireNonNull(chosen.consoleSocket()));
    return new ConsoleClient(Objects.requireNonNull(socket.getParent()));
  }

  /** Returns the selected node's console together with that of {@code up}, if one runs there. */
  ConsoleRouter router(PrintWriter err) {
    if (at != null && (given != null || node != null)) {
      throw new IllegalArgumentException("--at names the node; omit --dir and --node");
    }
    ClusterFinder.Choice choice =
        ClusterFinder.ofUser().findConsole(at, given, ConsoleOption::isDataDirectory);
    if (!(choice instanceof ClusterFinder.Up(Path directory, boolean _))) {
      return new ConsoleRouter(Optional.empty(), () -> remoteConsole(choice, err));
    }
    if (!isDataDirectory(directory)) {
      UpClusters.requireNotKilled(directory, true);
    }
    Optional<ConsoleClient> supervisor =
        Files.exists(directory.resolve(SupervisorConsole.SOCKET))
            ? Optional.of(new ConsoleClient(directory, SupervisorConsole.SOCKET))
            : Optional.empty();
    return new ConsoleRouter(
        supervisor,
        () -> {
          ConsoleClient client = client(directory, err);
          return new ConsoleRouter.NodeConsole(client::ask, client::close);
        });
  }

  /** Connects to the node of {@code --at}, or else to one of the profile's cluster. */
  private ConsoleRouter.NodeConsole remoteConsole(ClusterFinder.Choice choice, PrintWriter err) {
    ClusterAccess access = ClusterAccess.of(choice, tls);
    try {
      OperatorClient client =
          node == null ? access.openClient() : access.openClient(addressOf(node, access));
      if (at == null && node == null) {
        err.printf(
            "cusinart ctl: connected to %s; --node NAME selects another%n",
            client.introduction().node());
      }
      return new ConsoleRouter.NodeConsole(
          line -> ConsoleClient.askAt(client, line),
          () -> {
            client.close();
            access.close();
          });
    } catch (RuntimeFailure failed) {
      access.close();
      throw failed;
    }
  }

  private static String addressOf(String name, ClusterAccess access) {
    try (OperatorClient any = access.openClient()) {
      return any.status().nodes().stream()
          .map(OperatorReply.NodeLine::node)
          .filter(each -> each.id().value().equals(name))
          .map(NodeInfo::address)
          .findFirst()
          .orElseThrow(() ->
              new RuntimeFailure.Invalid(
                  "there is no node [%s]; `cusinart status` lists the nodes".formatted(name)));
    }
  }

  private static boolean isDataDirectory(Path directory) {
    return Files.exists(directory.resolve(ConsoleSocket.NAME), LinkOption.NOFOLLOW_LINKS);
  }

  private NodeStatus choose(List<NodeStatus> known, Path directory) {
    if (node != null && known.stream().noneMatch(each -> each.name().equals(node))) {
      throw new RuntimeFailure.Invalid(
          "there is no node [%s] in %s; there are %s"
              .formatted(node, directory, known.stream().map(NodeStatus::name).toList()));
    }
    return known.stream()
        .filter(each -> node == null || each.name().equals(node))
        .filter(each -> each.state() == NodeStatus.State.UP && each.consoleSocket() != null)
        .findFirst()
        .orElseThrow(() ->
            new RuntimeFailure.Unavailable(
                "%s; `cusinart status --dir %s` shows the nodes, try again in a few seconds"
                    .formatted(
                        node == null ? "no node of " + directory + " is up" : node + " is not up",
                        ShellWords.quote(directory)),
                Duration.ofSeconds(2)));
  }
}
