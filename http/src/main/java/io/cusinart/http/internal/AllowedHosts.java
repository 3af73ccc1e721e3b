package io.cusinart.http.internal;

import io.cusinart.core.settings.HostName;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host names for which a port answers. Immutable. In a DNS rebinding attack, a web site
 * resolves its own name to the port's address, so the name is what must be checked. The port number
 * is not checked, because tunnels change it.
 */
public final class AllowedHosts {
  private final Set<String> names;

  /** Allows these names, {@code localhost} and the loopback addresses. */
  public AllowedHosts(Stream<String> configured) {
    this.names =
        Stream.concat(Stream.of("localhost"), configured)
            .map(AllowedHosts::normalize)
            .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns the normalized names of a setting.
   *
   * @throws IllegalArgumentException if one is not a host name
   */
  public static List<String> checkSetting(String key, List<String> hosts) {
    List<String> normalized = hosts.stream().map(HostName::normalize).toList();
    for (String each : normalized) {
      if (!each.matches("[\\w.-]+|\\[[0-9a-f:.]+]")) {
        throw new IllegalArgumentException(
            "%s must be host names without a scheme or port but one is [%s]".formatted(key, each));
      }
    }
    return normalized;
  }

  private static String normalize(String host) {
    return HostName.normalize(host).toLowerCase(Locale.ROOT);
  }

  /** Tests a host from a request, without its port. Resolves no name. */
  public boolean contains(String host) {
    try {
      if (InetAddress.ofLiteral(host).isLoopbackAddress()) {
        return true;
      }
    } catch (IllegalArgumentException _) {
      // The host is a name.
    }
    return names.contains(normalize(host));
  }

  /**
   * Returns whether a web site could control the address of a host through the public DNS. That
   * excludes addresses, names without a dot, and the names of the local host.
   */
  public static boolean isPublicName(String host) {
    try {
      var _ = InetAddress.ofLiteral(host);
      return false;
    } catch (IllegalArgumentException _) {
      String name = normalize(host);
      return name.contains(".") && !name.endsWith(".localhost") && !name.endsWith(".localdomain");
    }
  }
}
