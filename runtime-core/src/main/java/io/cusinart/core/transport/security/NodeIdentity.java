package io.cusinart.core.transport.security;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the certificate that a node starts with, and rejects a node without TLS whose ports other
 * machines can reach.
 */
public final class NodeIdentity {

  private static final NodeId DEFAULT_NAME = new NodeId("node");
  private static final int HANDSHAKE_TIMEOUT_MILLIS = 5_000;
  private static final Logger LOG = LoggerFactory.getLogger(NodeIdentity.class);

  private NodeIdentity() {}

  /**
   * Returns the identity that the settings name. If TLS is off, that is the {@link
   * OwnerCertificate} or none.
   *
   * @throws RuntimeFailure.Invalid if the files are invalid or another node's, the certificate
   *     lacks the role of a node or the node's host, or TLS is off and the node's host or bind
   *     address is not a loopback address
   */
  public static Optional<TlsIdentity> of(NodeSettings settings) {
    TlsSettings tls = settings.kernel().tls();
    if (!tls.enabled()) {
      return withoutTls(settings);
    }
    TlsIdentity identity = load(settings);
    if (settings.worker() && !identity.self().mayBeWorkerNamed(settings.name())) {
      throw identity.wrongName(settings.name());
    }
    if (!identity.self().may(Role.NODE)) {
      throw new RuntimeFailure.Invalid(
          "the certificate is of %s, but a node takes the role node, even one that only submits; `cusinart ca issue %s --role node` makes one"
              .formatted(identity.self().described(), identity.self().name()));
    }
    try {
      identity.requireHost(settings.host());
    } catch (RuntimeFailure.Invalid lacking) {
      if (!isStandalone(settings)) {
        throw lacking;
      }
      LOG.warn("No other node can join this one: {}", lacking.getMessage());
    }
    return Optional.of(identity);
  }

  /**
   * Acts like {@link #of} for a client that is not a member. Workers never connect to such a
   * client, so its certificate needs no host.
   *
   * @throws RuntimeFailure.Invalid if the files are invalid or another node's, no worker would
   *     accept the certificate's roles, or TLS is off and the client's host or bind address is not
   *     a loopback address
   */
  public static Optional<TlsIdentity> ofThinClient(NodeSettings settings) {
    if (!settings.kernel().tls().enabled()) {
      return withoutTls(settings);
    }
    TlsIdentity identity = load(settings);
    PeerIdentity self = identity.self();
    if (!self.mayBeClient(true)) {
      throw new RuntimeFailure.Invalid(
          "the certificate is of %s, but a client needs the role node, or deploy if the workers have code shipping on; `cusinart ca issue %s --force --role node` makes one"
              .formatted(self.described(), self.name()));
    }
    return Optional.of(identity);
  }

  private static Optional<TlsIdentity> withoutTls(NodeSettings settings) {
    requireLoopback("cusinart.node.host", settings.host());
    requireLoopback("cusinart.node.bind", settings.bindHost());
    AllowedAccounts accounts = AllowedAccounts.of(settings);
    return settings.worker()
        ? OwnerCertificate.inPlaceOf(accounts)
        : OwnerCertificate.forClientOf(
            settings.seeds().stream().map(HostPort::of).toList(), accounts);
  }

  private static TlsIdentity load(NodeSettings settings) {
    Path directory = Path.of(settings.kernel().tls().directory());
    return TlsIdentity.of(settings.name(), directory, InstantSource.system());
  }

  /**
   * Gives a node with a certificate of replicas a name of its own, if its name is the default or
   * that of the certificate. Returns the settings of other nodes unchanged.
   *
   * @param former returns the name in the node's data directory, which the node keeps
   * @throws RuntimeFailure.Invalid if the certificate's files are invalid
   */
  public static NodeSettings withReplicaName(
      NodeSettings settings, Supplier<Optional<NodeId>> former) {
    TlsSettings tls = settings.kernel().tls();
    if (!tls.enabled()) {
      return settings;
    }
    NodeId given = settings.name();
    Path directory = TlsIdentity.directoryOf(given, Path.of(tls.directory()));
    PeerIdentity self = TlsIdentity.load(directory, InstantSource.system()).self();
    if (!self.isOfReplicas() || !(given.equals(DEFAULT_NAME) || given.equals(self.name()))) {
      return settings;
    }
    NodeId name =
        former
            .get()
            .filter(self::mayBeNamed)
            .orElseGet(() -> self.replicaName(ThreadLocalRandom.current().nextInt()));
    return settings.withTls(directory.toString()).withName(name.value());
  }

  /**
   * Tests if the node has no other seed. It may be meant to run alone, and tools and the clients of
   * services do not check its host.
   */
  private static boolean isStandalone(NodeSettings settings) {
    String own = new HostPort(settings.host(), settings.port()).toString();
    return settings.seeds().stream().allMatch(own::equals);
  }

  /**
   * Sets the new host of a node, which reloaded certificates must keep.
   *
   * @throws RuntimeFailure.Invalid if the current certificate lacks that host
   */
  public static void requireHost(TlsIdentity identity, String host) {
    identity.requireHost(host);
  }

  /**
   * Returns the end of the certificate that a node presents; empty if it is invalid or the node
   * cannot be reached. This works with an expired certificate of our own, because in TLS 1.3 the
   * server presents its certificate first. Blocks for a few seconds at most.
   */
  public static Optional<Instant> expiryOfPeer(TlsIdentity own, HostPort node) {
    try {
      return Optional.of(certificateOfPeer(own, node).getNotAfter().toInstant());
    } catch (IOException failed) {
      LOG.debug("No valid certificate at [{}]: {}", node, failed.toString());
      return Optional.empty();
    }
  }

  /** Returns the certificate that a node presents, if our authority has issued it. */
  static X509Certificate certificateOfPeer(TlsIdentity own, HostPort node) throws IOException {
    try (var socket = new HandshakeSocket()) {
      socket.setSoTimeout(HANDSHAKE_TIMEOUT_MILLIS);
      socket.connect(new InetSocketAddress(node.host(), node.port()), HANDSHAKE_TIMEOUT_MILLIS);
      SSLSocketFactory factory = own.context().getSocketFactory();
      try (var tls = (SSLSocket) factory.createSocket(socket, node.host(), node.port(), true)) {
        tls.startHandshake();
        return (X509Certificate) tls.getSession().getPeerCertificates()[0];
      }
    }
  }

  /**
   * Returns the identity for a tool that sends requests to this node; empty if the node has no
   * certificate. The certificate may have any name.
   */
  public static Optional<TlsIdentity> ofTool(NodeSettings settings, HostPort node) {
    TlsSettings tls = settings.kernel().tls();
    if (!tls.enabled()) {
      requireLoopback("the host of " + node, node.host());
      return OwnerCertificate.forToolOf(node);
    }
    return Optional.of(TlsIdentity.load(Path.of(tls.directory()), InstantSource.system()));
  }

  /**
   * Rejects a host that is not a loopback address. Without TLS, everyone who can reach the port can
   * run code on the node, and a loopback address limits that to this machine.
   */
  private static void requireLoopback(String what, String host) {
    try {
      InetAddress[] all = InetAddress.getAllByName(host);
      if (!Arrays.stream(all).allMatch(InetAddress::isLoopbackAddress)) {
        throw new RuntimeFailure.Invalid(
            "%s is %s, which others can reach, and cusinart.tls.enabled is off; turn it on (`cusinart ca` makes the certificates), or use 127.0.0.1"
                .formatted(what, host));
      }
    } catch (UnknownHostException unknown) {
      throw new RuntimeFailure.Invalid(
          "%s is %s, an unknown host; check the name".formatted(what, host));
    }
  }
}
