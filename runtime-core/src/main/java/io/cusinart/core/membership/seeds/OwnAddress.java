package io.cusinart.core.membership.seeds;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.support.retries.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Finds the address at which the seeds can reach this machine. Stateless. Sends no packet. */
final class OwnAddress {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private OwnAddress() {}

  /**
   * Returns the address of the route to the first seed that has one. While no seed's name resolves,
   * returns the machine's only address, or else waits for a name to resolve.
   *
   * @throws RuntimeFailure.Invalid if there is neither a seed nor exactly one address
   * @throws RuntimeFailure.Unavailable if the wait times out
   */
  static InetAddress find(List<String> seeds) {
    return Polling.until(
            seeds.isEmpty() ? Duration.ZERO : TIMEOUT, RETRY_DELAY, () -> tryToFind(seeds))
        .orElseThrow(() -> explainFailure(seeds));
  }

  private static Optional<InetAddress> tryToFind(List<String> seeds) {
    return seeds.stream()
        .map(HostPort::of)
        .flatMap(seed -> towards(seed).stream())
        .findFirst()
        .or(() -> Optional.of(ofMachine()).filter(own -> own.size() == 1).map(List::getFirst));
  }

  private static RuntimeFailure explainFailure(List<String> seeds) {
    String problem =
        "cusinart.node.host is auto, but this machine has the addresses %s"
            .formatted(ofMachine().stream().map(InetAddress::getHostAddress).toList());
    return seeds.isEmpty()
        ? new RuntimeFailure.Invalid(problem + " and no seed; set cusinart.node.seeds, or the host")
        : new RuntimeFailure.Unavailable(
            "%s and no route to the seeds %s; check their names, or set the host"
                .formatted(problem, seeds),
            RETRY_DELAY);
  }

  private static Optional<InetAddress> towards(HostPort seed) {
    return SeedResolver.lookUp(seed.host()).stream()
        .flatMap(each -> towards(new InetSocketAddress(each, seed.port())).stream())
        .findFirst();
  }

  private static Optional<InetAddress> towards(InetSocketAddress peer) {
    try (var socket = new DatagramSocket()) {
      socket.connect(peer);
      return Optional.of(socket.getLocalAddress());
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  /** Returns the addresses that other machines may reach: those of IPv4, if there are any. */
  private static List<InetAddress> ofMachine() {
    var all = new ArrayList<InetAddress>();
    try {
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (each.isUp() && !each.isLoopback()) {
          each.inetAddresses().filter(address -> !address.isLinkLocalAddress()).forEach(all::add);
        }
      }
    } catch (SocketException _) {
      return List.of();
    }
    List<InetAddress> version4 = all.stream().filter(Inet4Address.class::isInstance).toList();
    return version4.isEmpty() ? all : version4;
  }
}
