package io.cusinart.core.membership.seeds;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Resolves the name of a seed to all its addresses. Stateless. The methods block during name
 * lookups, so actors and event loops must not call them.
 *
 * <p>The JVM caches a lookup for 30 s by default, and a failed one for 10 s. These times belong to
 * the application, so callers must tolerate results of that age.
 */
public final class SeedResolver {

  /** The value of {@code node.host} that stands for the address of the route to the seeds. */
  private static final String AUTO = "auto";

  private SeedResolver() {}

  /**
   * Returns the addresses of all seeds as {@code HOST:PORT}, in their order and without repeats.
   */
  public static List<String> expand(List<String> seeds) {
    return seeds.stream()
        .flatMap(seed -> addressesOf(HostPort.of(seed)).stream())
        .map(HostPort::toString)
        .distinct()
        .toList();
  }

  /**
   * Returns the addresses of a seed whose name has several. Otherwise returns the seed itself, also
   * if its name does not resolve, so that messages keep the name that the user knows.
   */
  public static List<HostPort> addressesOf(HostPort seed) {
    List<InetAddress> all = lookUp(seed.host());
    return all.size() < 2
        ? List.of(seed)
        : all.stream().map(each -> new HostPort(each.getHostAddress(), seed.port())).toList();
  }

  /** Returns the addresses of a seed as {@code IP:PORT}; empty if its name does not resolve. */
  public static Set<String> numericAddressesOf(HostPort seed) {
    return lookUp(seed.host()).stream()
        .map(each -> new HostPort(each.getHostAddress(), seed.port()).toString())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns the addresses of a host in the IP version that the JVM prefers; empty if it is unknown.
   * A node with an address of each version would otherwise count as two, one of them silent.
   */
  static List<InetAddress> lookUp(String host) {
    try {
      InetAddress[] all = InetAddress.getAllByName(host);
      int length = all[0].getAddress().length;
      return Arrays.stream(all)
          .filter(each -> each.getAddress().length == length)
          .distinct()
          .toList();
    } catch (UnknownHostException _) {
      return List.of();
    }
  }

  /** Returns whether the seed's host is a name whose addresses can change. Does not block. */
  public static boolean isName(HostPort seed) {
    String host = seed.host();
    return !host.startsWith("[") && !host.matches("[0-9.]+") && !host.equals("localhost");
  }

  /**
   * Replaces the host {@code auto} by this machine's address on the route to the seeds.
   *
   * @throws RuntimeFailure if the machine has several addresses, and no seed shows which to use
   */
  public static NodeSettings withOwnHost(NodeSettings settings) {
    return settings.host().equals(AUTO)
        ? settings.withHost(OwnAddress.find(settings.seeds()).getHostAddress())
        : settings;
  }
}
