package io.cusinart.cli.hosts;

import io.cusinart.cli.hosts.HostShell.Step;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Checks hosts and finds their addresses, without changing any of them. Thread-safe. */
final class HostSurvey {

  private static final int PROBE_MILLIS = 2_000;
  private static final int MAX_NAMED_PORTS = 6;

  private final HostShell shell;
  private final HostedSettings settings;
  private final Map<String, HostFacts> facts = new ConcurrentHashMap<>();

  HostSurvey(HostShell shell, HostedSettings settings) {
    this.shell = shell;
    this.settings = settings;
  }

  /**
   * Checks each host, and then the connections between them.
   *
   * @return the hosts with their addresses
   * @throws HostFailureException with the problems of all hosts
   */
  List<SshHost> check(List<SshHost> hosts, String release, HostRequirements requirements) {
    Step inspect =
        Step.of(
            "inspect",
            Stream.concat(Stream.of(release), settings.options().jvm().stream()).toList());
    HostShell.forEach(
        hosts,
        host -> {
          facts.put(host.name(), shell.run(host, inspect));
          report(host, requirements.problemsOf(factsOf(host)));
        });
    var located = new ConcurrentHashMap<SshHost, SshHost>();
    HostShell.forEach(hosts, host -> located.put(host, locate(host, hosts)));
    List<SshHost> all = hosts.stream().map(host -> located.getOrDefault(host, host)).toList();
    HostShell.forEach(all, host -> checkAddress(host, all));
    HostShell.forEach(all, host -> checkConnections(host, all));
    return all;
  }

  HostFacts factsOf(SshHost host) {
    return Objects.requireNonNull(facts.get(host.name()), host.name());
  }

  private static void report(SshHost host, List<String> problems) {
    if (!problems.isEmpty()) {
      throw new HostFailureException(
          problems.stream().map(each -> host.name() + ": " + each).toList());
    }
  }

  /** Gives a host the address from which it sends to another host. */
  private SshHost locate(SshHost host, List<SshHost> all) {
    if (!host.address().isEmpty()) {
      return host;
    }
    return host.withAddress(
        all.stream()
            .filter(other -> !other.equals(host))
            .map(other ->
                other.address().isEmpty() ? factsOf(other).visibleAddress() : other.address())
            .findFirst()
            .map(address -> shell.run(host, Step.of("route", address)).text("source"))
            .filter(factsOf(host).words("addresses")::contains)
            .orElseGet(factsOf(host)::visibleAddress));
  }

  private static void checkAddress(SshHost host, List<SshHost> all) {
    for (SshHost other : all.subList(0, all.indexOf(host))) {
      if (other.address().equals(host.address())) {
        throw new HostFailureException(
            host,
            "has the address %s, like %s; list each machine once, or name its address as %s=ADDRESS"
                .formatted(host.address(), other.name(), host.name()));
      }
    }
    if (all.size() > 1 && host.address().matches("127\\..*|::1|localhost")) {
      throw new HostFailureException(
          host,
          "other hosts cannot reach its address %s; name another as %s=ADDRESS"
              .formatted(host.address(), host.name()));
    }
  }

  /** Nodes that run have already connected to each other. */
  private void checkConnections(SshHost host, List<SshHost> all) {
    var targets = new LinkedHashMap<String, String>();
    for (SshHost other : all) {
      if (!factsOf(host).isServing() || !factsOf(other).isServing()) {
        for (int port : settings.peerPorts()) {
          targets.put(other.address() + "/" + port, other.name() + " at " + other.endpoint(port));
        }
      }
    }
    if (targets.isEmpty()) {
      return;
    }
    HostFacts probed = shell.run(host, Step.of("probe", List.copyOf(targets.keySet())));
    targets.keySet().retainAll(probed.words("silent"));
    if (!targets.isEmpty()) {
      throw new HostFailureException(
          host,
          "does not reach %s; open these ports between the hosts, or name other addresses as HOST=ADDRESS"
              .formatted(
                  String.join(", ", targets.values().stream().limit(MAX_NAMED_PORTS).toList())));
    }
    String own = host.endpoint(settings.nodePort());
    if (!factsOf(host).isServing() && shell.refusesTunnels(host, own) && !isReachable(host)) {
      throw new HostFailureException(
          host,
          "this machine does not reach %s, and the host's sshd forwards no ports; open that port, or set AllowTcpForwarding there"
              .formatted(own));
    }
  }

  /** A refusal shows that the host is reached, although its node does not run yet. */
  private boolean isReachable(SshHost host) {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(host.address(), settings.nodePort()), PROBE_MILLIS);
      return true;
    } catch (ConnectException _) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns the addresses of this machine that the hosts see, which excludes those behind NAT. */
  List<String> ownAddresses() {
    return facts.values().stream()
        .flatMap(host -> host.words("connection").stream().limit(1))
        .distinct()
        .filter(HostSurvey::isOwn)
        .toList();
  }

  private static boolean isOwn(String address) {
    try {
      return !address.contains("%")
          && NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address)) != null;
    } catch (SocketException | IllegalArgumentException _) {
      return false;
    }
  }
}
