package io.cusinart.cli.remote;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.core.internal.client.ClusterProfile;
import io.cusinart.core.internal.client.UpClusters;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The workers that a command may connect to, and the routes to them. A worker of a profile whose
 * port cannot be reached is reached through an SSH tunnel. Thread-safe; methods block.
 */
public final class ClusterAccess implements AutoCloseable {

  /** A firewall that drops packets delays each command by this time. */
  private static final int PROBE_MILLIS = 300;

  private static final int MAX_REPORTED = 3;

  /** The addresses of the workers, beginning with the one that replied last. */
  private final List<String> candidates;

  private final NodeSettings settings;
  private final Optional<ClusterProfile> profile;
  private final Map<String, SshTunnel> tunnels = new HashMap<>();

  private ClusterAccess(
      List<String> addresses, NodeSettings settings, Optional<ClusterProfile> profile) {
    this.candidates = new ArrayList<>(addresses);
    this.settings = profile.map(each -> each.withCertificate(settings)).orElse(settings);
    this.profile = profile;
  }

  /** Creates the access to workers that are reached directly. */
  public static ClusterAccess of(List<String> addresses, NodeSettings settings) {
    return new ClusterAccess(addresses, settings, Optional.empty());
  }

  /** Creates the access to the workers of a profile. */
  public static ClusterAccess of(ClusterProfile profile, NodeSettings settings) {
    return new ClusterAccess(profile.addresses(), settings, Optional.of(profile));
  }

  /**
   * Selects the cluster of a command with the options {@code --at}, {@code --dir} and {@code
   * --tls}. Without the first two, it is that of the profile or of the {@code up} on this machine.
   */
  public static ClusterAccess select(@Nullable String at, @Nullable Path directory, TlsOption tls) {
    if (at == null && directory != null) {
      return of(UpClusters.addressesIn(directory), tls.applyTo(NodeSettings.defaults()));
    }
    return select(at, tls, () -> UpClusters.addressesIn(UpClusters.ofUser().find(Path.of(""))));
  }

  /** Selects the node of {@code --at}, or else the profile, or else nodes on this machine. */
  public static ClusterAccess select(
      @Nullable String at, TlsOption tls, Supplier<List<String>> local) {
    NodeSettings settings = tls.applyTo(NodeSettings.defaults());
    if (at != null) {
      return ofAddress(HostPort.of(at), settings);
    }
    return UpClusters.ofUser()
        .findProfile(Path.of(""))
        .map(profile -> of(profile, settings))
        .orElseGet(() -> of(local.get(), settings));
  }

  /**
   * Selects like {@link #select(String, TlsOption, Supplier)}, for a service with a default
   * address. A server at that address takes precedence over a profile that is not named.
   */
  public static ClusterAccess selectServer(
      @Nullable String at, TlsOption tls, String defaultAddress, Supplier<List<String>> local) {
    ClusterAccess access = select(at, tls, local);
    boolean implied = at == null && access.hasProfile() && !ClusterProfile.isNamed();
    return implied && accepts(defaultAddress)
        ? of(List.of(defaultAddress), tls.applyTo(NodeSettings.defaults()))
        : access;
  }

  /** Uses the profile if the host of the address is that of one of its nodes, or a node's name. */
  private static ClusterAccess ofAddress(HostPort at, NodeSettings settings) {
    Optional<ClusterProfile> profile = intactProfile();
    for (ClusterProfile.Node node : profile.map(ClusterProfile::nodes).orElse(List.of())) {
      HostPort own = HostPort.of(node.address());
      // Other ports of this machine belong to local clusters.
      boolean isHost = at.host().equals(own.host()) && !at.host().startsWith("127.");
      if (at.equals(own) || isHost || at.host().equalsIgnoreCase(node.name())) {
        var address = new HostPort(own.host(), at.port());
        return new ClusterAccess(List.of(address.toString()), settings, profile);
      }
    }
    return of(List.of(at.toString()), settings);
  }

  private static Optional<ClusterProfile> intactProfile() {
    try {
      return ClusterProfile.ofUser();
    } catch (RuntimeFailure.Invalid _) {
      // A command with an address does not depend on the profile.
      return Optional.empty();
    }
  }

  /** Returns the settings with the certificate for this cluster. */
  public NodeSettings settings() {
    return settings;
  }

  /** Tests if the cluster is that of a profile. */
  public boolean hasProfile() {
    return profile.isPresent();
  }

  /** Returns the workers' own addresses, beginning with the one that replied last. */
  public synchronized List<String> addresses() {
    return List.copyOf(candidates);
  }

  /** Tests if the worker that replied last is reached through a tunnel. */
  public synchronized boolean isTunnelled() {
    return tunnels.containsKey(candidates.getFirst());
  }

  /**
   * Returns an address at which a worker has just replied. Tries each worker once, beginning with
   * the one that replied last. Call it again after a lost connection: it opens new tunnels.
   *
   * @throws RuntimeFailure.Unavailable if none replies
   * @throws RuntimeFailure.Invalid if the certificate cannot be used
   */
  public synchronized String connect() {
    var failures = new ArrayList<String>();
    for (int left = candidates.size(); left > 0; left--) {
      String node = candidates.getFirst();
      try {
        return connect(node);
      } catch (RuntimeFailure.Unavailable silent) {
        if (profile.isEmpty() && left == 1) {
          throw silent;
        }
        failures.add(
            nodeAt(node).map(ClusterProfile.Node::name).orElse(node) + ": " + silent.getMessage());
        Collections.rotate(candidates, -1);
      }
    }
    throw new RuntimeFailure.Unavailable(
        profile.filter(ClusterProfile::stopped).isPresent()
            ? "`cusinart down` has stopped the cluster; `cusinart up` starts it again"
            : "no node of the cluster replies (%s); check the network, or start the nodes with `cusinart up`"
                .formatted(String.join("; ", failures.stream().limit(MAX_REPORTED).toList())),
        Duration.ofSeconds(1));
  }

  private String connect(String node) {
    String route = routeTo(node);
    try {
      return introduce(route);
    } catch (RuntimeFailure.Unavailable silent) {
      SshTunnel failed = tunnels.remove(node);
      if (failed != null) {
        failed.close();
        throw failed
            .forwardingFailure()
            .map(reason ->
                new RuntimeFailure.Unavailable(
                    node + " through ssh, " + reason, Duration.ofSeconds(1)))
            .orElse(silent);
      }
      // In another network, the private address of a node may belong to another machine.
      return introduce(hostOf(node).map(host -> openTunnel(host, node)).orElseThrow(() -> silent));
    }
  }

  private String introduce(String route) {
    try (var client = OperatorClient.of(route, settings)) {
      var _ = client.introduction();
      return route;
    }
  }

  /**
   * Creates a client of a worker. A single worker that is reached directly is not checked first.
   *
   * @throws RuntimeFailure as {@link #connect} does
   */
  public synchronized OperatorClient openClient() {
    boolean isOnly = profile.isEmpty() && candidates.size() == 1;
    return OperatorClient.of(isOnly ? candidates.getFirst() : connect(), settings);
  }

  /**
   * Creates a client of the member with this address, as {@code status} shows it.
   *
   * @throws RuntimeFailure.Unavailable if it needs a tunnel, and SSH fails
   */
  public OperatorClient openClient(String address) {
    return OperatorClient.of(routeTo(address), settings);
  }

  /**
   * Returns the address at which this machine reaches a member: its own, or that of a tunnel.
   *
   * @throws RuntimeFailure.Unavailable if it needs a tunnel, and SSH fails
   */
  public synchronized String routeTo(String address) {
    SshTunnel open = tunnels.get(address);
    if (open != null && open.isOpen()) {
      return open.address();
    }
    tunnels.remove(address);
    return hostOf(address)
        .filter(_ -> !accepts(address))
        .map(host -> openTunnel(host, address))
        .orElse(address);
  }

  private String openTunnel(SshDestination host, String address) {
    SshTunnel tunnel = SshTunnel.open(host, HostPort.of(address), 0);
    tunnels.put(address, tunnel);
    return tunnel.address();
  }

  /**
   * Returns the member's own host, or for one that the profile lacks, the host that replied last.
   */
  private Optional<SshDestination> hostOf(String address) {
    return nodeAt(address)
        .or(() -> nodeAt(candidates.getFirst()))
        .flatMap(node -> Optional.ofNullable(node.ssh()))
        .map(SshDestination::new);
  }

  /** Returns the node of the profile on the host of this address. */
  private Optional<ClusterProfile.Node> nodeAt(String address) {
    String host = HostPort.of(address).host();
    return profile.stream()
        .flatMap(each -> each.nodes().stream())
        .filter(node -> HostPort.of(node.address()).host().equals(host))
        .findFirst();
  }

  private static boolean accepts(String address) {
    HostPort node = HostPort.of(address);
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(node.host(), node.port()), PROBE_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Closes the tunnels. Later calls open new ones. */
  @Override
  public synchronized void close() {
    tunnels.values().forEach(SshTunnel::close);
    tunnels.clear();
  }
}
