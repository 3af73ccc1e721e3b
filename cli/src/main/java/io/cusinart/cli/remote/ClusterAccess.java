package io.cusinart.cli.remote;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.joining.client.UpClusters;
import io.cusinart.core.membership.seeds.SeedResolver;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.ssh.NodeRoute;
import io.cusinart.core.transport.ssh.SshClient;
import io.cusinart.core.transport.ssh.SshTunnel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The workers that a command may connect to, and the routes to them. A worker of a profile whose
 * port cannot be reached is reached through an SSH tunnel. Thread-safe; methods block.
 */
public final class ClusterAccess implements AutoCloseable {

  private record Contact(String address, boolean isMember) {}

  /** The addresses of the workers, beginning with the one that replied last. */
  private volatile List<String> candidates;

  private final NodeSettings settings;
  private final Optional<ClusterProfile> profile;
  private final Map<String, NodeRoute> routes = new ConcurrentHashMap<>();

  private ClusterAccess(
      List<String> addresses, NodeSettings settings, Optional<ClusterProfile> profile) {
    this.candidates = List.copyOf(addresses);
    this.settings = profile.map(each -> each.withCertificate(settings)).orElse(settings);
    this.profile = profile;
  }

  /** Creates the access to workers that are reached directly, at all addresses of each name. */
  public static ClusterAccess of(List<String> addresses, NodeSettings settings) {
    return new ClusterAccess(SeedResolver.expand(addresses), settings, Optional.empty());
  }

  /** Creates the access to the workers of a profile. */
  public static ClusterAccess of(ClusterProfile profile, NodeSettings settings) {
    return new ClusterAccess(profile.addresses(), settings, Optional.of(profile));
  }

  /** Creates the access to the chosen cluster, with the certificate of {@code --tls}. */
  public static ClusterAccess of(ClusterFinder.Choice choice, TlsOption tls) {
    NodeSettings settings = tls.applyTo(NodeSettings.defaults());
    return switch (choice) {
      case ClusterFinder.Address(String at) -> ofAddress(HostPort.of(at), settings);
      case ClusterFinder.Profile(ClusterProfile profile) -> of(profile, settings);
      case ClusterFinder.Up up -> of(UpClusters.seedsOf(up), settings);
    };
  }

  /** Tests if a port accepts connections. Blocks briefly. */
  public static boolean isListening(String address) {
    return NodeRoute.accepts(address);
  }

  /** Uses the profile if the host of the address is that of one of its nodes, or a node's name. */
  private static ClusterAccess ofAddress(HostPort at, NodeSettings settings) {
    Optional<ClusterProfile> profile = intactProfile();
    for (ClusterProfile.Node node : profile.map(ClusterProfile::nodes).orElse(List.of())) {
      HostPort own = HostPort.of(node.address());
      // Other ports of this machine belong to local clusters.
      boolean isHost =
          (at.host().equals(own.host()) || at.host().equalsIgnoreCase(node.name()))
              && !at.host().matches("127\\..*|localhost|\\[::1]");
      if (at.equals(own) || isHost) {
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
  public List<String> addresses() {
    return candidates;
  }

  /** Tests if the worker that replied last is reached through a tunnel. */
  public boolean isTunnelled() {
    return routeOf(candidates.getFirst()).flatMap(NodeRoute::tunnel).isPresent();
  }

  /**
   * Returns an address at which a worker has just replied. Tries each worker once, beginning with
   * the one that replied last. Of a profile, it prefers workers that are members. Call it again
   * after a lost connection: it opens new tunnels.
   *
   * @throws RuntimeFailure.Unavailable if none replies
   * @throws RuntimeFailure.Invalid if the certificate cannot be used, or if the only workers that
   *     reply refuse, as they do while they start or rejoin
   */
  public synchronized String connect() {
    var failures = new ArrayList<String>();
    var refusals = new ArrayList<RuntimeFailure.Invalid>();
    Optional<String> joining = Optional.empty();
    for (int left = candidates.size(); left > 0; left--) {
      String node = candidates.getFirst();
      try {
        Contact contact = connect(node);
        if (contact.isMember() || profile.isEmpty()) {
          return contact.address();
        }
        joining = joining.or(() -> Optional.of(node));
      } catch (RuntimeFailure.Invalid refused) {
        refusals.add(refused);
      } catch (RuntimeFailure.Unavailable silent) {
        if (profile.isEmpty() && left == 1 && refusals.isEmpty()) {
          throw silent;
        }
        failures.add(
            nodeAt(node).map(ClusterProfile.Node::name).orElse(node) + ": " + silent.getMessage());
      }
      candidates = Stream.concat(candidates.stream().skip(1), Stream.of(node)).toList();
    }
    if (joining.isPresent()) {
      String node = joining.get();
      candidates = Stream.concat(Stream.of(node), candidates.stream()).distinct().toList();
      return routeTo(node);
    }
    if (!refusals.isEmpty()) {
      throw refusals.getFirst();
    }
    // Without a profile, the failure of the last worker was thrown above.
    String host = nodeAt(candidates.getFirst()).map(ClusterProfile.Node::name).orElse("HOST");
    throw unavailable(profile.orElseThrow().describeSilence(host, failures));
  }

  private static RuntimeFailure.Unavailable unavailable(String message) {
    return new RuntimeFailure.Unavailable(message, Duration.ofSeconds(1));
  }

  private Contact connect(String node) {
    Optional<NodeRoute> found = routeOf(node);
    if (found.isEmpty()) {
      return introduce(node);
    }
    NodeRoute route = found.get();
    String address = route.open();
    if (route.tunnel().isEmpty()) {
      try {
        return introduce(address);
      } catch (RuntimeFailure.Unavailable _) {
        // In another network, the private address of a node may belong to another machine.
        address = route.openTunnel();
      }
    }
    try {
      return introduce(address);
    } catch (RuntimeFailure.Unavailable silent) {
      Optional<String> reason = route.tunnel().flatMap(SshTunnel::forwardingFailure);
      route.close();
      throw reason.map(text -> unavailable(node + " through SSH, " + text)).orElse(silent);
    }
  }

  private Contact introduce(String route) {
    try (var client = OperatorClient.of(route, settings)) {
      return new Contact(route, client.introduction().member());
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
  public String routeTo(String address) {
    return routeOf(address).map(NodeRoute::open).orElse(address);
  }

  /** Reopens the tunnel of the last {@link #openClient()} at the same port, if it has ended. */
  public void reopen() {
    try {
      var _ = routeTo(candidates.getFirst());
    } catch (RuntimeFailure.Unavailable _) {
      // The client's next request fails, and it tries again.
    }
  }

  /** A member that the profile lacks is reached through the host that replied last. */
  private Optional<NodeRoute> routeOf(String address) {
    return nodeAt(address)
        .or(() -> nodeAt(candidates.getFirst()))
        .flatMap(node -> Optional.ofNullable(node.ssh()))
        .map(ssh ->
            routes.computeIfAbsent(
                ssh + " " + address, _ -> new NodeRoute(new SshClient(ssh), address)));
  }

  /** Returns the node of the profile with this address, or else one on its host. */
  private Optional<ClusterProfile.Node> nodeAt(String address) {
    String host = HostPort.of(address).host();
    return profile.stream()
        .flatMap(each -> each.nodes().stream())
        .filter(node -> HostPort.of(node.address()).host().equals(host))
        .min(Comparator.comparing(node -> !node.address().equals(address)));
  }

  /** Closes the tunnels. Later calls open new ones. */
  @Override
  public void close() {
    routes.values().forEach(NodeRoute::close);
  }
}
