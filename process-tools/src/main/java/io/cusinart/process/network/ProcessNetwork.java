package io.cusinart.process.network;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * The network between processes on this machine. Connections that lead through {@linkplain #doorTo
 * relays} can be cut or delayed between any two processes. Cuts and delays need Linux, and throw
 * {@link UnsupportedOperationException} elsewhere. Thread-safe.
 *
 * <p>The client of a connection is identified by the process that owns its socket. Connections of
 * unknown processes are forwarded without faults.
 */
public final class ProcessNetwork implements AutoCloseable {

  private final Map<String, List<ForwardingListener>> relays = new ConcurrentHashMap<>();
  private final Map<String, Long> processes = new ConcurrentHashMap<>();
  private final Map<NodePair, NetworkLink> links = new ConcurrentHashMap<>();
  private final boolean supported;
  private final Predicate<Socket> admits;

  /**
   * Creates a network without relays.
   *
   * @param admits tests if a relay may forward an accepted connection. A node cannot check the
   *     account of a client whose connection comes from a relay
   */
  public ProcessNetwork(Predicate<Socket> admits) {
    this(isSupported(), admits);
  }

  ProcessNetwork(boolean supported, Predicate<Socket> admits) {
    this.admits = admits;
    this.supported = supported;
  }

  /** Tests if this system shows the owners of sockets, which cuts and delays need. */
  public static boolean isSupported() {
    return SocketOwners.isAvailable();
  }

  /** The sender and the receiver of a link. */
  private record NodePair(String from, String to) {

    static NodePair of(String a, String b) {
      if (a.equals(b)) {
        throw new IllegalArgumentException("[%s] cannot be cut from itself".formatted(a));
      }
      return new NodePair(a, b);
    }
  }

  /**
   * Opens a relay to a port of a node. A node may have several.
   *
   * @param place the name of the node
   * @param target the port at which the node listens
   * @param port the port at which other nodes connect
   * @throws UncheckedIOException if the relay cannot listen there
   */
  public void doorTo(String place, int target, int port) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), target);
    relays
        .computeIfAbsent(place, _ -> new CopyOnWriteArrayList<>())
        .add(new ForwardingListener(address, port, admits, from -> linksOf(from, port, place)));
  }

  /** Sets the process that currently runs the node of this name. */
  public void settle(String place, long process) {
    processes.put(place, process);
  }

  private ForwardingListener.Links linksOf(int port, int relayPort, String place) {
    OptionalLong owner = SocketOwners.ownerOf(port, relayPort, processes.values());
    return processes.entrySet().stream()
        .filter(each -> owner.isPresent() && each.getValue() == owner.getAsLong())
        .map(Map.Entry::getKey)
        .filter(from -> !from.equals(place))
        .findFirst()
        .map(from ->
            new ForwardingListener.Links(linkBetween(from, place), linkBetween(place, from)))
        .orElseGet(() -> new ForwardingListener.Links(new NetworkLink(), new NetworkLink()));
  }

  private NetworkLink linkBetween(String a, String b) {
    return links.computeIfAbsent(NodePair.of(a, b), _ -> new NetworkLink());
  }

  /**
   * Cuts the link between two nodes, for existing and new connections, without notifying either.
   * Data that is sent meanwhile is held back.
   */
  public void cut(String a, String b) {
    cutOneWay(a, b);
    cutOneWay(b, a);
  }

  /** Holds back the data from one node to another; that in the other direction passes. */
  public void cutOneWay(String from, String to) {
    requireSupport();
    linkBetween(from, to).close();
  }

  /** Delays data between two nodes in both directions; the delay is at least zero. */
  public void slow(String a, String b, Duration delay) {
    requireSupport();
    linkBetween(a, b).slow(delay);
    linkBetween(b, a).slow(delay);
  }

  private void requireSupport() {
    if (!supported) {
      throw new UnsupportedOperationException(
          "cutting or slowing a link needs the /proc file system of Linux; use a SimulatedCluster, or kill or pause a process");
    }
  }

  /** Removes all cuts and delays. */
  public void heal() {
    for (NetworkLink each : links.values()) {
      each.slow(Duration.ZERO);
      each.open();
    }
  }

  /** Resets the connections that others have opened to this node. New ones are accepted. */
  public void reset(String place) {
    relays.getOrDefault(place, List.of()).forEach(ForwardingListener::cut);
  }

  /** Refuses new connections to this node from now on. May be called more than once. */
  public void refuse(String place) {
    relays.getOrDefault(place, List.of()).forEach(ForwardingListener::refuse);
  }

  /** Accepts connections to this node again after {@link #refuse}. */
  public void accept(String place) {
    relays.getOrDefault(place, List.of()).forEach(ForwardingListener::accept);
  }

  /** Resets all connections and stops listening. */
  @Override
  public void close() {
    var all = new ArrayList<ForwardingListener>();
    relays.values().forEach(all::addAll);
    all.forEach(ForwardingListener::refuse);
    heal();
    all.forEach(ForwardingListener::cut);
  }
}
