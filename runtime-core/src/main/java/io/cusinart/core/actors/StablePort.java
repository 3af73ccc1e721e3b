package io.cusinart.core.actors;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Storage;
import io.cusinart.core.support.SharedPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the port of an actor, so that clients find it again after a restart. Stateless. */
final class StablePort {

  private static final Logger LOG = LoggerFactory.getLogger(StablePort.class);
  private static final Pattern NUMBERED_NODE = Pattern.compile("node-([1-9][0-9]{0,2})");
  private static final int MAX_PORT = 65_535;
  private static final int BACKLOG = 1_024;

  /** The distance to the next candidate, which leaves the other nodes of a cluster their ports. */
  private static final int STEP = 100;

  private static final int ATTEMPTS = 20;

  private StablePort() {}

  /** Binds the port that was last chosen for this preference, or else the first free candidate. */
  static ServerSocket bind(KernelServices node, String actor, InetSocketAddress preferred) {
    if (preferred.isUnresolved()) {
      throw new IllegalArgumentException(
          "the host [%s] is unknown; use an address of this machine"
              .formatted(preferred.getHostString()));
    }
    Optional<Storage> storage = node.storage("peer-actors");
    String file = actor + "-port-" + preferred.getPort();
    var ports = new ArrayList<Integer>();
    storage
        .flatMap(each -> each.read(file))
        .map(bytes -> new String(bytes, UTF_8).strip())
        .filter(text -> text.matches("[0-9]{1,5}"))
        .ifPresent(text -> ports.add(Integer.valueOf(text)));
    ports.addAll(candidates(node.membership().now().self().id(), preferred.getPort()));
    ServerSocket socket = bindFirst(preferred.getAddress(), ports);
    try {
      byte[] chosen = Integer.toString(socket.getLocalPort()).getBytes(UTF_8);
      storage.ifPresent(each -> each.replace(file, chosen));
    } catch (UncheckedIOException failed) {
      LOG.warn("The port of [{}] may change at the next start: {}", actor, failed.getMessage());
    }
    return socket;
  }

  private static List<Integer> candidates(NodeId node, int preferred) {
    if (preferred == 0) {
      return List.of(0);
    }
    Matcher numbered = NUMBERED_NODE.matcher(node.value());
    int first = preferred + (numbered.matches() ? Integer.parseInt(numbered.group(1)) - 1 : 0);
    return IntStream.range(0, ATTEMPTS).mapToObj(attempt -> first + attempt * STEP).toList();
  }

  private static ServerSocket bindFirst(InetAddress host, List<Integer> ports) {
    IOException last = new IOException("each is in use, or above " + MAX_PORT);
    for (int port : ports) {
      try {
        if (port <= MAX_PORT && !SharedPorts.isShared(new InetSocketAddress(host, port))) {
          return new ServerSocket(port, BACKLOG, host);
        }
      } catch (IOException failed) {
        last = failed;
      }
    }
    throw new UncheckedIOException(
        "cannot listen on %s at port %s or its alternatives (%s); choose another address"
            .formatted(host.getHostAddress(), ports.getFirst(), last.getMessage()),
        last);
  }
}
