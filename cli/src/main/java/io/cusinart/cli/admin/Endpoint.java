package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Selects the node that a command talks to: {@code --at HOST:PORT}, a node of the profile, or a
 * node started by {@code up}.
 */
public final class Endpoint {

  /**
   * Maximum number of nodes to try, since the command waits 5 s for each one that does not reply.
   */
  private static final int MAX_CANDIDATES = 3;

  @Option(names = "--at", paramLabel = "HOST:PORT", description = "Address of the node to ask.")
  private @Nullable String at;

  @Option(
      names = "--dir",
      description =
          "The --dir of `up`, whose nodes are asked without --at. Default: cusinart-data, or the profile of `up --hosts`.")
  private @Nullable Path directory;

  @Mixin private TlsOption tls = new TlsOption();

  private @Nullable String defaultAddress;
  private @Nullable ClusterAccess access;

  /** Selects the node at this address, like {@code --at}. */
  void setAddress(String hostPort) {
    at = hostPort;
  }

  /** Selects the node at this address, unless there is {@code --at} or an {@code up}. */
  void setDefaultAddress(String hostPort) {
    defaultAddress = hostPort;
  }

  /** Returns the selected cluster. Its tunnels last until it is closed or this process ends. */
  public synchronized ClusterAccess access() {
    if (access == null) {
      if (at == null && directory != null) {
        access = ClusterAccess.of(localNodes(), tls.applyTo(NodeSettings.defaults()));
      } else if (defaultAddress != null) {
        access = ClusterAccess.selectServer(at, tls, defaultAddress, this::localNodes);
      } else {
        access = ClusterAccess.select(at, tls, this::localNodes);
      }
    }
    return access;
  }

  /**
   * Sends one request to the node of {@code --at}, or else to the first node of {@code up} that
   * replies. Only the search for a node is retried; the request itself is sent once.
   *
   * @throws RuntimeFailure.Unavailable if no node replies
   */
  <R> R ask(Function<OperatorClient, R> request) {
    try (OperatorClient client = openClient()) {
      return request.apply(client);
    }
  }

  /** Creates a client of the selected node, for several requests. */
  synchronized OperatorClient openClient() {
    if (access != null && !access.hasProfile()) {
      // The nodes of `up` may have changed since the last call.
      access = null;
    }
    return access().openClient();
  }

  /** Sends one request to the node at this address. */
  <R> R askAt(String hostPort, Function<OperatorClient, R> request) {
    try (OperatorClient client = client(hostPort)) {
      return request.apply(client);
    }
  }

  /** Tests if a node replies at this address. */
  boolean isReachable(String hostPort) {
    try {
      var _ = askAt(hostPort, OperatorClient::introduction);
      return true;
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Invalid _) {
      return false;
    }
  }

  OperatorClient client(String hostPort) {
    return access().openClient(hostPort);
  }

  private List<String> localNodes() {
    Path ofUp = directory == null ? Path.of("cusinart-data") : directory;
    return defaultAddress != null && Files.notExists(ofUp.resolve(ClusterFile.NAME))
        ? List.of(defaultAddress)
        : upNodes(ofUp);
  }

  private static List<String> upNodes(Path directory) {
    ClusterFile file = ClusterFile.read(directory);
    if (ProcessHandle.of(file.pid()).isEmpty()) {
      throw new RuntimeFailure.Unavailable(
          "%s was left by an `up` that was killed (pid %d); start it again, or pass --at HOST:PORT"
              .formatted(directory.resolve(ClusterFile.NAME), file.pid()),
          Duration.ofSeconds(1));
    }
    List<String> up =
        file.nodes().stream()
            .filter(node -> node.state() == NodeStatus.State.UP)
            .map(NodeStatus::nodeEndpoint)
            .limit(MAX_CANDIDATES)
            .toList();
    if (up.isEmpty()) {
      throw new RuntimeFailure.Unavailable(
          "no node of %s is up yet; try again in a few seconds".formatted(directory),
          Duration.ofSeconds(2));
    }
    return up;
  }
}
