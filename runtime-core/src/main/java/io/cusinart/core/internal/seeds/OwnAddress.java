package io.cusinart.core.internal.seeds;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostPort;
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
import java.util.concurrent.locks.LockSupport;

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
    long startNanos = System.nanoTime();
    while (true) {
      Optional<InetAddress> routed =
          seeds.stream().map(HostPort::of).flatMap(seed -> towards(seed).stream()).findFirst();
      if (routed.isPresent()) {
        return routed.get();
      }
      List<InetAddress> own = ofMachine();
      if (own.size() == 1) {
        return own.getFirst();
      }
      String problem =
          "cusinart.node.host is auto, but this machine has the addresses %s"
              .formatted(own.stream().map(InetAddress::getHostAddress).toList());
      if (seeds.isEmpty()) {
        throw new RuntimeFailure.Invalid(
            problem + " and no seed; set cusinart.node.seeds, or the host");
      }
      if (System.nanoTime() - startNanos >= TIMEOUT.toNanos()
          || Thread.currentThread().isInterrupted()) {
        throw new RuntimeFailure.Unavailable(
            "%s and no route to the seeds %s; check their names, or set the host"
                .formatted(problem, seeds),
            RETRY_DELAY);
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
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
