package io.cusinart.core.joining.client;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.admin.CallerCommand;
import io.cusinart.core.admin.CallerHandler;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.StreamManager.Reachability;
import io.cusinart.core.transport.security.Role;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tells a client whether this worker can connect to it, before the client tries to join. The worker
 * opens a TCP connection to each port and closes it without sending anything. Thread-safe.
 */
public final class ConnectBackService implements CallerHandler {

  /** The name under which the service is registered. */
  public static final String NAME = "connect-back";

  static final String VERB = "try";

  /** A lost packet or a busy machine must not count as a firewall. */
  private static final int ATTEMPTS = 3;

  private static final int MAX_PORTS = 2;

  /** The address of a client, with its node port and its actor port. */
  record Ports(String host, List<Integer> ports) {
    Ports {
      requireNonNull(host, "host");
      ports = List.copyOf(ports);
      if (ports.size() > MAX_PORTS || ports.stream().anyMatch(port -> port < 1 || port > 65_535)) {
        throw new IllegalArgumentException("there must be at most two ports of 1 to 65535");
      }
    }
  }

  private final StreamManager streams;

  /** Creates the service of a worker. */
  public ConnectBackService(StreamManager streams) {
    this.streams = streams;
  }

  @Override
  public boolean changes(String verb) {
    return false;
  }

  /** Only members may choose the addresses that a worker connects to. */
  @Override
  public Role requiredRole(String verb) {
    return Role.NODE;
  }

  @Override
  public CompletionStage<String> handleFromCaller(CallerCommand command) {
    if (!command.verb().equals(VERB)) {
      throw new RuntimeFailure.Invalid("the verb must be " + VERB);
    }
    Ports client = CommandJson.read(command.json(), Ports.class);
    boolean reached =
        client.ports().stream()
            .allMatch(port -> accepts(new InetSocketAddress(client.host(), port)));
    return CompletableFuture.completedStage(Boolean.toString(reached));
  }

  private boolean accepts(InetSocketAddress address) {
    Reachability found = Reachability.SILENT;
    for (int i = 0; i < ATTEMPTS && found == Reachability.SILENT; i++) {
      found = Stages.join(streams.probe(address));
    }
    return found == Reachability.ACCEPTS;
  }
}
