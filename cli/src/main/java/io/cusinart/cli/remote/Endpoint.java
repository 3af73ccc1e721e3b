package io.cusinart.cli.remote;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.joining.client.ClusterFinder.Choice;
import io.cusinart.core.joining.client.ClusterFinder.Preset;
import io.cusinart.core.joining.client.UpClusters;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.text.ShellWords;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that select the node that a command talks to, as {@link ClusterFinder} decides. Once
 * it has found a cluster, it never changes to another.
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

  private final ClusterFinder finder;
  private @Nullable Preset preset;
  private @Nullable Choice choice;
  private @Nullable ClusterAccess access;

  /** Creates the options of a command. */
  public Endpoint() {
    this(ClusterFinder.ofUser());
  }

  /** Selects the cluster by the options of a command that declares them itself. */
  public Endpoint(@Nullable String at, @Nullable Path directory, TlsOption tls) {
    this();
    this.at = at;
    this.directory = directory;
    this.tls = tls;
  }

  Endpoint(ClusterFinder finder) {
    this.finder = finder;
  }

  /** Selects the node at this address, like {@code --at}. */
  public void setAddress(String hostPort) {
    at = hostPort;
  }

  /** Also looks for a server at the address that a service's preset has by default. */
  public Endpoint orPreset(String hostPort) {
    preset = new Preset(hostPort, ClusterAccess::isListening);
    return this;
  }

  /** Returns the selected cluster, which need not run. */
  public synchronized Choice choice() {
    if (choice == null) {
      choice = finder.find(at, directory, preset);
    }
    return choice;
  }

  /** Returns the selected cluster. Its tunnels last until it is closed or this process ends. */
  public synchronized ClusterAccess access() {
    if (access == null) {
      access =
          choice() instanceof ClusterFinder.Up up
              ? ClusterAccess.of(upNodes(up.directory()), tls.applyTo(NodeSettings.defaults()))
              : ClusterAccess.of(choice(), tls);
    }
    return access;
  }

  /**
   * Sends one request to the node of {@code --at}, or else to the first node of {@code up} that
   * replies. Only the search for a node is retried; the request itself is sent once.
   *
   * @throws RuntimeFailure.Unavailable if no node replies
   */
  public <R> R ask(Function<OperatorClient, R> request) {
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
  public <R> R askAt(String hostPort, Function<OperatorClient, R> request) {
    try (OperatorClient client = client(hostPort)) {
      return request.apply(client);
    }
  }

  /** Tests if a node replies at this address. */
  public boolean isReachable(String hostPort) {
    try {
      var _ = askAt(hostPort, OperatorClient::introduction);
      return true;
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Invalid _) {
      return false;
    }
  }

  /** Creates a client of the member with this address. */
  public OperatorClient client(String hostPort) {
    return access().openClient(hostPort);
  }

  /** Closes the tunnels to the cluster. Later requests open new ones. */
  public synchronized void closeTunnels() {
    if (access != null) {
      access.close();
    }
  }

  /** The file is missing while {@code up} is restarted, so the caller may try again. */
  private static List<String> upNodes(Path directory) {
    List<String> up =
        UpClusters.readAddresses(directory)
            .orElseThrow(() ->
                new RuntimeFailure.Unavailable(
                    "cannot read %s: is `up` running with --dir %s?"
                        .formatted(directory.resolve("cluster.json"), ShellWords.quote(directory)),
                    Duration.ofSeconds(1)));
    if (up.isEmpty()) {
      throw new RuntimeFailure.Unavailable(
          "no node of %s is up yet; try again in a few seconds".formatted(directory),
          Duration.ofSeconds(2));
    }
    return up.stream().limit(MAX_CANDIDATES).toList();
  }
}
