package io.cusinart.core.transport.security;

import io.cusinart.api.NodeId;
import io.cusinart.core.settings.HostName;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/**
 * The identity of a peer by its certificate. Immutable.
 *
 * @param name the common name
 * @param roles the organizational units that are roles; never empty
 * @param hosts the names and addresses that the certificate is valid for, normalized by {@link
 *     HostName}
 */
public record PeerIdentity(NodeId name, Set<Role> roles, Set<String> hosts) {

  private static final String OWNER = "local-owner";

  /** The subject of the {@link OwnerCertificate}. */
  static final String OWNER_SUBJECT = "CN=" + OWNER + ",OU=node,OU=deploy,OU=replicas";

  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private static final String DRIVER = ".driver-";
  private static final String CLIENT = ".client-";
  private static final int SUFFIX_DIGITS = 6;
  private static final String SUFFIX = "[0-9a-f]{" + SUFFIX_DIGITS + "}";

  /** Leaves room for the suffix of a driver or client in the 64 characters of a name. */
  private static final int MAX_PREFIX = 50;

  /** Leaves room for the suffix of a replica, followed by that of a driver. */
  public static final int MAX_REPLICAS_NAME = 40;

  public PeerIdentity {
    roles = Set.copyOf(roles);
    hosts = Set.copyOf(hosts);
  }

  /**
   * Reads the identity from a certificate. Does not verify the certificate, which is done by the
   * handshake.
   *
   * @throws IllegalArgumentException if the certificate has no name or no role
   */
  public static PeerIdentity of(X509Certificate certificate) {
    X500Principal subject = certificate.getSubjectX500Principal();
    List<String> names = values(subject, "CN");
    if (names.size() != 1) {
      throw new IllegalArgumentException(
          "a certificate needs one common name, the node's, but its subject is [%s]"
              .formatted(subject.getName()));
    }
    Set<Role> roles = EnumSet.noneOf(Role.class);
    values(subject, "OU").forEach(word -> Role.of(word).ifPresent(roles::add));
    if (roles.isEmpty()) {
      throw new IllegalArgumentException(
          "the certificate of [%s] has no role; issue it by `cusinart ca issue`"
              .formatted(names.getFirst()));
    }
    return new PeerIdentity(new NodeId(names.getFirst()), roles, hostsOf(certificate));
  }

  /**
   * Returns the identity of the peer of a connection whose handshake is complete.
   *
   * @throws IllegalArgumentException if the peer has presented no certificate with a name and role
   */
  public static PeerIdentity of(SSLSession session) {
    try {
      Certificate[] chain = session.getPeerCertificates();
      if (chain.length > 0 && chain[0] instanceof X509Certificate certificate) {
        return of(certificate);
      }
      throw new IllegalArgumentException("the peer has not presented an X.509 certificate");
    } catch (SSLPeerUnverifiedException unverified) {
      throw new IllegalArgumentException("the peer has not presented a certificate", unverified);
    }
  }

  private static List<String> values(X500Principal subject, String type) {
    try {
      return new LdapName(subject.getName())
          .getRdns().stream()
              .filter(part -> part.getType().equalsIgnoreCase(type))
              .map(Rdn::getValue)
              .filter(String.class::isInstance)
              .map(String.class::cast)
              .toList();
    } catch (InvalidNameException unreadable) {
      throw new IllegalArgumentException(
          "the subject [%s] of a certificate cannot be read".formatted(subject.getName()),
          unreadable);
    }
  }

  private static Set<String> hostsOf(X509Certificate certificate) {
    Set<String> hosts = new HashSet<>();
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      for (List<?> each : names == null ? List.<List<?>>of() : names) {
        if (each.get(1) instanceof String host
            && each.get(0) instanceof Integer type
            && (type == DNS_NAME || type == IP_ADDRESS)) {
          hosts.add(HostName.normalize(host));
        }
      }
    } catch (CertificateParsingException unreadable) {
      throw new IllegalArgumentException(
          "the hosts of a certificate cannot be read: " + unreadable.getMessage(), unreadable);
    }
    return hosts;
  }

  /**
   * Returns whether the peer has this role. The role of a node includes all others but deploy and
   * replicas.
   */
  public boolean may(Role needed) {
    return roles.contains(needed)
        || (roles.contains(Role.NODE) && needed != Role.DEPLOY && needed != Role.REPLICAS);
  }

  /**
   * Returns whether a worker accepts the peer as a client that is not a member. Such a client can
   * use all protocols between nodes. The role deploy therefore suffices only where it can already
   * run any code.
   *
   * @param codeShipping whether the worker runs code that clients ship
   */
  public boolean mayBeClient(boolean codeShipping) {
    return may(Role.NODE) || (codeShipping && may(Role.DEPLOY));
  }

  /** Returns whether the certificate is shared by the replicas of an application. */
  public boolean isOfReplicas() {
    return may(Role.REPLICAS);
  }

  /** Returns whether this is an {@link OwnerCertificate}, which names no particular node. */
  public boolean isOfOwner() {
    return isOfReplicas() && name.value().equals(OWNER);
  }

  /**
   * Returns whether a node with this certificate may have this name: one that a {@linkplain
   * #mayBeWorkerNamed worker} may have, that of a {@linkplain #clientName further client} or, with
   * the role deploy, that of a {@linkplain #driverName driver}.
   */
  public boolean mayBeNamed(NodeId node) {
    return mayBeWorkerNamed(node)
        || (may(Role.DEPLOY) && hasSuffix(node, DRIVER))
        || (mayBeClient(true) && hasSuffix(node, CLIENT));
  }

  /**
   * Returns whether a worker with this certificate may have this name: the certificate's own or,
   * with the role replicas, that name followed by a hyphen and any suffix.
   */
  public boolean mayBeWorkerNamed(NodeId node) {
    return node.equals(name)
        || (isOfReplicas() && node.value().startsWith(name + "-"))
        || isOfOwner();
  }

  private boolean hasSuffix(NodeId node, String kind) {
    String prefix = prefix(name, kind);
    return node.value().startsWith(prefix)
        && node.value().substring(prefix.length()).matches(SUFFIX);
  }

  /**
   * Returns a name such as {@code ada.driver-3f9a2c} for a driver, the process in which a worker
   * runs the {@code main} of a program. A driver uses the certificate of its worker.
   */
  public static NodeId driverName(NodeId worker, int random) {
    return new NodeId(prefix(worker, DRIVER) + HexFormat.of().toHexDigits(random, SUFFIX_DIGITS));
  }

  /**
   * Returns a name such as {@code ada.client-3f9a2c} for a client that cannot have the name of its
   * certificate, because another node has it.
   */
  public NodeId clientName(int random) {
    return new NodeId(prefix(name, CLIENT) + HexFormat.of().toHexDigits(random, SUFFIX_DIGITS));
  }

  /** Returns a name such as {@code shop-3f9a2c01} for a replica. */
  NodeId replicaName(int random) {
    return new NodeId(name + "-" + HexFormat.of().toHexDigits(random));
  }

  private static String prefix(NodeId owner, String kind) {
    String name = owner.value();
    return name.substring(0, Math.min(name.length(), MAX_PREFIX)) + kind;
  }

  /** Returns the name and roles for messages, as in {@code a (node)}. */
  public String described() {
    return "%s (%s)"
        .formatted(name, String.join(", ", roles.stream().sorted().map(Role::word).toList()));
  }

  /**
   * Returns whether the certificate is valid for this host name or address. That of replicas is
   * valid for all. Does not look up names.
   */
  public boolean isAt(String host) {
    return isOfReplicas() || hosts.contains(HostName.normalize(host));
  }
}
