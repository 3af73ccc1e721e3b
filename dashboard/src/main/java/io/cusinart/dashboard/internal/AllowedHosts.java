package io.cusinart.dashboard.internal;

import io.cusinart.core.settings.HostName;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host names for which the dashboard answers. Immutable. In a DNS rebinding attack, a web site
 * resolves its own name to the dashboard's address, so the name is what must be checked. The port
 * is not checked, because tunnels change it.
 */
final class AllowedHosts {
  private final Set<String> names;

  AllowedHosts(Stream<String> configured) {
    this.names =
        Stream.concat(Stream.of("localhost"), configured)
            .map(AllowedHosts::normalize)
            .collect(Collectors.toUnmodifiableSet());
  }

  private static String normalize(String host) {
    return HostName.normalize(host).toLowerCase(Locale.ROOT);
  }

  /** Tests a host from a request, without its port. Resolves no name. */
  boolean contains(String host) {
    try {
      if (InetAddress.ofLiteral(host).isLoopbackAddress()) {
        return true;
      }
    } catch (IllegalArgumentException _) {
      // The host is a name.
    }
    return names.contains(normalize(host));
  }
}
