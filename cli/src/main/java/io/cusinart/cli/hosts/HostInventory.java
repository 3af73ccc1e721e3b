package io.cusinart.cli.hosts;

import io.cusinart.api.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The hosts of a cluster and their options, as {@code hosts.json} in the profile keeps them. It is
 * saved before each change of the cluster, so that the next run completes an interrupted one.
 * Immutable.
 *
 * @param user the name in the user's certificate
 * @param size the value of {@code cluster.size}, which includes workers that were invited
 * @param resizing whether running nodes may still have another size
 */
record HostInventory(
    String user, List<SshHost> hosts, int size, boolean resizing, HostedOptions options) {

  static final int MAX_HOSTS = 100;

  HostInventory {
    user = new NodeId(user).value();
    hosts = List.copyOf(hosts);
    Objects.requireNonNull(options, "options");
  }

  /** Creates the inventory of a new cluster, with a user's name that none of the hosts has. */
  static HostInventory create(String login, List<SshHost> hosts) {
    String name = login.matches("\\p{Alnum}[\\w.-]{0,47}") ? login : "user";
    boolean taken = hosts.stream().anyMatch(host -> host.name().equalsIgnoreCase(name));
    return new HostInventory(
        taken ? name + "-user" : name, List.of(), 0, false, HostedOptions.NONE);
  }

  Optional<SshHost> find(String name) {
    return hosts.stream().filter(host -> host.name().equalsIgnoreCase(name)).findFirst();
  }

  /**
   * Returns the known hosts, followed by the listed ones that are new. A known host keeps its user
   * and address unless others are listed.
   */
  List<SshHost> mergedWith(List<SshHost> listed) {
    var all = new LinkedHashMap<String, SshHost>();
    hosts.forEach(host -> all.put(host.name(), host));
    var seen = new TreeSet<String>(String.CASE_INSENSITIVE_ORDER);
    for (SshHost host : listed) {
      if (!seen.add(host.name())) {
        throw new IllegalArgumentException("--hosts lists %s twice".formatted(host.name()));
      }
      if (host.name().equalsIgnoreCase(user)) {
        throw new IllegalArgumentException(
            "%s is the name in your certificate; give the host another name in ~/.ssh/config"
                .formatted(user));
      }
      SshHost merged = find(host.name()).map(known -> update(known, host)).orElse(host);
      all.put(merged.name(), merged);
    }
    if (all.size() > MAX_HOSTS) {
      throw new IllegalArgumentException(
          "a cluster may have %s hosts, but this one would have %s"
              .formatted(MAX_HOSTS, all.size()));
    }
    return List.copyOf(all.values());
  }

  private static SshHost update(SshHost known, SshHost listed) {
    String login = listed.ssh().substring(0, listed.ssh().lastIndexOf('@') + 1);
    return new SshHost(
        login.isEmpty() ? known.ssh() : login + known.destination().host(),
        listed.address().isEmpty() ? known.address() : listed.address());
  }

  HostInventory with(List<SshHost> newHosts, HostedOptions newOptions) {
    return new HostInventory(user, newHosts, size, resizing, newOptions);
  }

  /** Returns the inventory with the size that the running nodes have. */
  HostInventory withSize(int current) {
    return new HostInventory(user, hosts, current, false, options);
  }

  HostInventory plus(SshHost host) {
    List<SshHost> more = Stream.concat(hosts.stream(), Stream.of(host)).toList();
    return new HostInventory(user, more, size + 1, true, options);
  }

  HostInventory minus(SshHost host) {
    List<SshHost> rest = hosts.stream().filter(each -> !each.equals(host)).toList();
    return new HostInventory(user, rest, Math.max(rest.size(), size - 1), true, options);
  }
}
