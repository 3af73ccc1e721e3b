package io.cusinart.cli.ca;

import io.cusinart.api.NodeId;
import io.cusinart.core.settings.HostName;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The content of a certificate to be issued. Immutable.
 *
 * @param hosts names and addresses at which the owner can be reached, including the loopback
 *     interface
 * @param validity how long the certificate is valid from now on
 */
record CertificateRequest(NodeId name, Set<Role> roles, List<String> hosts, Duration validity) {

  private static final List<String> LOOPBACK = List.of("127.0.0.1", "localhost");
  private static final Pattern NAME =
      Pattern.compile(
          "[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\\.[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)*");
  private static final int LONGEST_NAME = 253;

  CertificateRequest {
    roles = Set.copyOf(roles);
    hosts = List.copyOf(hosts);
  }

  /**
   * Creates a request with normalized hosts; the default role is {@code node}.
   *
   * @throws IllegalArgumentException if a host is neither a name nor an address
   */
  static CertificateRequest of(
      NodeId name, Collection<Role> roles, Collection<String> hosts, Duration validity) {
    Set<String> all = new LinkedHashSet<>(LOOPBACK);
    for (String given : hosts) {
      String host = HostName.normalize(given).replaceAll("^\\[|]$", "");
      if (!Certificates.isAddress(host)
          && (host.length() > LONGEST_NAME || !NAME.matcher(host).matches())) {
        throw new IllegalArgumentException(
            "--host must be a name or an address without a port but is [%s]".formatted(given));
      }
      all.add(host);
    }
    return new CertificateRequest(
        name, roles.isEmpty() ? Set.of(Role.NODE) : Set.copyOf(roles), List.copyOf(all), validity);
  }

  /**
   * Returns a copy with the role replicas.
   *
   * @throws IllegalArgumentException if the name leaves no room for a suffix
   */
  CertificateRequest forReplicas() {
    if (name.value().length() > PeerIdentity.MAX_REPLICAS_NAME) {
      throw new IllegalArgumentException(
          "with --replicas, a name has at most %s characters, but [%s] has %s; choose a shorter one"
              .formatted(PeerIdentity.MAX_REPLICAS_NAME, name, name.value().length()));
    }
    var all = new HashSet<>(roles);
    all.add(Role.REPLICAS);
    return new CertificateRequest(name, all, hosts, validity);
  }
}
