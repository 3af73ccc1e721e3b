package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.internal.client.ClusterProfile;
import io.cusinart.core.internal.client.UpClusters;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Selects the node that a command talks to. Without {@code --at} and {@code --dir}, it is the first
 * of: a node of a named profile, of the {@code up} in the working directory, the server of a
 * service's preset, a node of the default profile, and one of the user's only running {@code up}.
 * Once it has found a cluster, it never changes to another.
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
          "The --dir of `up`, whose nodes are asked without --at. Default: cusinart-data, the profile of `up --hosts`, or your only running `up`.")
  private @Nullable Path directory;

  @Mixin private TlsOption tls = new TlsOption();

  private final UpClusters clusters;
  private final Path workingDirectory;
  private @Nullable String preset;
  private boolean presetFirst;
  private @Nullable ClusterAccess access;

  /** Creates the options of a command. */
  public Endpoint() {
    this(UpClusters.ofUser(), Path.of(""));
  }

  Endpoint(UpClusters clusters, Path workingDirectory) {
    this.clusters = clusters;
    this.workingDirectory = workingDirectory;
  }

  /** Selects the node at this address, like {@code --at}. */
  void setAddress(String hostPort) {
    at = hostPort;
  }

  /** Also looks for a server at the address that a service's preset has by default. */
  public Endpoint orPreset(String hostPort) {
    preset = hostPort;
    return this;
  }

  /** Like {@link #orPreset}, but prefers the server to the {@code up} in the working directory. */
  public Endpoint preferPreset(String hostPort) {
    presetFirst = true;
    return orPreset(hostPort);
  }

  /** Returns the selected cluster. Its tunnels last until it is closed or this process ends. */
  public synchronized ClusterAccess access() {
    if (access == null) {
      if (at == null && directory == null && preset != null && usesPreset(preset)) {
        at = preset;
      }
      access =
          at == null && directory != null
              ? ClusterAccess.of(upNodes(directory), tls.applyTo(NodeSettings.defaults()))
              : ClusterAccess.select(at, tls, this::findUpNodes);
    }
    return access;
  }

  private boolean usesPreset(String address) {
    if (ClusterProfile.isNamed() || (!presetFirst && clusters.runsIn(workingDirectory))) {
      return false;
    }
    boolean hasAlternative =
        clusters.anyRuns(workingDirectory) || clusters.findProfile(workingDirectory).isPresent();
    return !hasAlternative || ClusterAccess.isListening(address);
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
  public synchronized OperatorClient openClient() {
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

  /** Closes the tunnels to the cluster. Later requests open new ones. */
  public synchronized void closeTunnels() {
    if (access != null) {
      access.close();
    }
  }

  private List<String> findUpNodes() {
    directory = clusters.findOrDefault(workingDirectory);
    return upNodes(directory);
  }

  /** The file is missing while {@code up} is restarted, so the caller may try again. */
  private static ClusterFile readClusterFile(Path directory) {
    try {
      return ClusterFile.read(directory);
    } catch (UncheckedIOException missing) {
      throw new RuntimeFailure.Unavailable(
          String.valueOf(missing.getMessage()), Duration.ofSeconds(1));
    }
  }

  private static List<String> upNodes(Path directory) {
    ClusterFile file = readClusterFile(directory);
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
