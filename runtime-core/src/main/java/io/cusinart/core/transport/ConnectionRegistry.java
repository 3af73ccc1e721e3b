package io.cusinart.core.transport;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The open connections of a node, in both directions. Thread-safe. */
final class ConnectionRegistry implements Connection.Owner {

  /**
   * Time that {@link #close} waits for all connections to close after the goodbyes. Each peer has
   * half of this time before this node closes its connection.
   */
  private static final long GOODBYE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final StreamHandlerRegistry handlers;
  private final InboundConnections inbound;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /**
   * Creates an empty registry.
   *
   * @param handlers the handlers of the streams that peers open
   * @param limits the limits on inbound connections
   */
  ConnectionRegistry(StreamHandlerRegistry handlers, ConnectionLimits limits) {
    this.handlers = handlers;
    this.inbound = new InboundConnections(limits);
  }

  @Override
  public void opened(Connection connection) {
    connections.add(connection);
    if (closed) {
      connection.goodbye("closing");
    } else if (connection.accepted()) {
      inbound.arrived(connection);
    }
  }

  @Override
  public void closed(Connection connection) {
    connections.remove(connection);
    inbound.left(connection);
  }

  @Override
  public void reportFault(String fault) {
    inbound.reportFault(fault);
  }

  @Override
  public @Nullable StreamHandler handler(int magic) {
    return handlers.handlerOf(magic);
  }

  @Override
  public void authorize(int magic, Connection connection) {
    handlers.authorize(magic, connection);
  }

  /** Returns the number of open connections. */
  int size() {
    return connections.size();
  }

  /** Closes all connections with a goodbye. Does not wait for that. */
  void sayGoodbye(String why) {
    connections.forEach(connection -> connection.goodbye(why));
  }

  /**
   * Closes all connections and later ones with a goodbye. Blocks for at most one second until they
   * are closed, because event loops that are stopped close open ones without a goodbye.
   */
  void close() {
    closed = true;
    sayGoodbye("closing");
    long deadline = System.nanoTime() + GOODBYE_NANOS;
    for (Connection connection : connections) {
      connection
          .channel()
          .closeFuture()
          .awaitUninterruptibly(Math.max(1, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
    }
  }
}
