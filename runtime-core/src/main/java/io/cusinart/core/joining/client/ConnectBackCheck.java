package io.cusinart.core.joining.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TransportSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether a worker can connect to a client, which NAT, firewalls and forwarded ports
 * prevent. Without this check, such a client would wait in vain to be admitted.
 */
final class ConnectBackCheck {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The worker replies after it has connected, so its connection is already waiting. */
  private static final int ACCEPT_MILLIS = 2_000;

  private ConnectBackCheck() {}

  /**
   * Returns the problem if it is certain that the worker cannot connect to the client. Blocks for a
   * few seconds if packets are dropped.
   */
  static Optional<String> findProblem(
      OperatorClient worker, Introduction introduction, NodeSettings client) {
    TransportSettings transport = client.kernel().transport();
    if (transport.advertisedPort() != 0 || transport.advertisedActorPort() != 0) {
      // The user has set up forwarding, which may not be in place before the client listens.
      return Optional.empty();
    }
    try {
      return isReached(worker, introduction, client)
          ? Optional.empty()
          : Optional.of(
              "worker %s cannot connect to this machine at %s"
                  .formatted(introduction.node(), client.host()));
    } catch (IOException | RuntimeFailure.Invalid _) {
      // The start of the client reports an address that cannot be bound, and a missing role.
      return Optional.empty();
    }
  }

  private static boolean isReached(
      OperatorClient worker, Introduction introduction, NodeSettings client) throws IOException {
    InetAddress bound = InetAddress.getByName(client.bindHost());
    try (ServerSocket nodePort = listen(bound, client.port());
        ServerSocket actorPort = listen(bound, client.kernel().transport().actorPort())) {
      var ports =
          new ConnectBackService.Ports(
              client.host(), List.of(nodePort.getLocalPort(), actorPort.getLocalPort()));
      String reply =
          worker.query(
              ConnectBackService.NAME, ConnectBackService.VERB, CommandJson.write(ports), TIMEOUT);
      // In the worker's network, the address may belong to another machine. A busy worker may
      // give up on a connection that has arrived, and no firewall is in front of the loopback.
      return (Boolean.parseBoolean(reply) || bound.isLoopbackAddress()) && hasConnection(nodePort);
    } catch (RuntimeFailure.Unavailable _) {
      // The worker is still starting, or has not replied in time.
      return !bound.isLoopbackAddress() || isOnThisMachine(HostPort.of(introduction.actors()));
    }
  }

  private static ServerSocket listen(InetAddress address, int port) throws IOException {
    return new ServerSocket(port, 0, address);
  }

  private static boolean hasConnection(ServerSocket listening) throws IOException {
    listening.setSoTimeout(ACCEPT_MILLIS);
    try {
      listening.accept().close();
      return true;
    } catch (SocketTimeoutException _) {
      return false;
    }
  }

  private static boolean isOnThisMachine(HostPort node) throws IOException {
    InetAddress address = InetAddress.getByName(node.host());
    return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
  }
}
