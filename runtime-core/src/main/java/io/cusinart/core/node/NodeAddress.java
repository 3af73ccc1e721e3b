package io.cusinart.core.node;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostName;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host that a node advertises. It checks that the seeds can reach that host, and follows the
 * machine of a client to another network. Thread-safe; methods block during name lookups.
 */
final class NodeAddress {

  private static final Logger LOG = LoggerFactory.getLogger(NodeAddress.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final NodeSettings settings;
  private final Optional<TlsIdentity> identity;
  private final Predicate<InetAddress> isOwn;
  private volatile String host;

  NodeAddress(NodeSettings settings, Optional<TlsIdentity> identity) {
    this(settings, identity, NodeAddress::isLocal);
  }

  /** Creates an address. {@code isOwn} tests if this machine has an address at present. */
  NodeAddress(NodeSettings settings, Optional<TlsIdentity> identity, Predicate<InetAddress> isOwn) {
    this.isOwn = isOwn;
    this.settings = settings;
    this.identity = identity;
    this.host = settings.host();
  }

  /** Returns the node's settings with its current host. */
  NodeSettings settings() {
    return settings.withHost(host);
  }

  /**
   * Rejects a host that the seeds on other machines cannot connect to. Each machine would otherwise
   * take the others for stopped, and form a cluster of its own.
   *
   * @throws RuntimeFailure.Invalid if the host is a loopback or wildcard address on this machine
   */
  static void requireReachable(NodeSettings settings) {
    String host = settings.host();
    Optional<InetAddress> own =
        resolve(host).filter(each -> each.isLoopbackAddress() || each.isAnyLocalAddress());
    if (own.isEmpty() || !settings.kernel().tls().enabled()) {
      return;
    }
    boolean sameEverywhere = isLiteral(host) || host.equals("localhost");
    if (!sameEverywhere && !settings.bind().isEmpty()) {
      return;
    }
    String problem =
        sameEverywhere
            ? "cusinart.node.host is %s".formatted(host)
            : "cusinart.node.host is %s, which is %s on this machine"
                .formatted(host, own.get().getHostAddress());
    String remedy =
        sameEverywhere
            ? "set it to this machine's address in the network (--host)"
            : "correct /etc/hosts, or set cusinart.node.bind to 0.0.0.0 (--bind)";
    Optional<InetSocketAddress> remote = remoteSeeds(settings, NodeAddress::isLocal).findFirst();
    if (remote.isPresent()) {
      throw new RuntimeFailure.Invalid(
          "%s, so the seed on %s cannot connect to this node; %s"
              .formatted(problem, remote.get().getHostString(), remedy));
    }
    if (!sameEverywhere || own.get().isAnyLocalAddress()) {
      LOG.warn("{}, so nodes on other machines cannot join; {}", problem, remedy);
    }
  }

  private static Stream<InetSocketAddress> remoteSeeds(
      NodeSettings settings, Predicate<InetAddress> isOwn) {
    return settings.seeds().stream()
        .map(HostPort::of)
        .map(seed -> new InetSocketAddress(seed.host(), seed.port()))
        .filter(seed -> !seed.isUnresolved() && !isOwn.test(seed.getAddress()));
  }

  /**
   * Returns the failure for a port that could not be bound: one that names the address if that is
   * at fault, and otherwise the given one.
   */
  RuntimeFailure explainBindFailure(RuntimeFailure aboutPort) {
    String bound = settings().bindHost();
    if (isOwnHost(bound)) {
      return aboutPort;
    }
    return new RuntimeFailure.Invalid(
        settings.bind().isEmpty()
            ? "cannot listen on %s, which is not an address of this machine; correct cusinart.node.host (--host), or, if that address is forwarded to this machine, set cusinart.node.bind to 0.0.0.0 (--bind)"
                .formatted(bound)
            : "cannot listen on %s, which is not an address of this machine; correct cusinart.node.bind (--bind)"
                .formatted(bound));
  }

  /**
   * Moves a client whose machine has lost its address to the address from which it now reaches the
   * seeds. A worker stays, because the other nodes remember where it is.
   *
   * @throws RuntimeFailure.Unavailable if the client has no usable address at the moment
   */
  void followMachine(StreamManager streams) {
    if (settings.worker() || !settings.bind().isEmpty()) {
      return;
    }
    boolean lost = !isOwn.test(streams.address().getAddress());
    String next = lost ? findNewHost() : host;
    try {
      identity.ifPresent(each -> NodeIdentity.requireHost(each, next));
      if (lost) {
        streams.moveTo(next);
        LOG.warn("The address of node [{}] has changed to [{}]", settings.name(), next);
        host = next;
      }
    } catch (RuntimeFailure.Invalid unusable) {
      throw new RuntimeFailure.Unavailable(
          "its address is now %s: %s".formatted(next, unusable.getMessage()), RETRY_DELAY);
    }
  }

  private String findNewHost() {
    Optional<String> found =
        isLiteral(host)
            ? remoteSeeds(settings, isOwn).flatMap(seed -> sourceAddress(seed).stream()).findFirst()
            : Optional.of(host).filter(this::isOwnHost);
    return found.orElseThrow(() ->
        new RuntimeFailure.Unavailable(
            "this machine no longer has the address %s, and no other that leads to the cluster; check its network"
                .formatted(host),
            RETRY_DELAY));
  }

  /** Returns this machine's address on the route to a peer. Sends nothing. */
  private static Optional<String> sourceAddress(InetSocketAddress peer) {
    try (var socket = new DatagramSocket()) {
      socket.connect(peer);
      return Optional.of(HostName.normalize(socket.getLocalAddress().getHostAddress()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Optional<InetAddress> resolve(String host) {
    return Optional.ofNullable(new InetSocketAddress(host, 0).getAddress());
  }

  private static boolean isLiteral(String host) {
    return host.startsWith("[") || host.matches("[0-9.]+");
  }

  private boolean isOwnHost(String name) {
    return resolve(name).filter(isOwn).isPresent();
  }

  private static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException _) {
      return true; // Nothing is known against it.
    }
  }
}
