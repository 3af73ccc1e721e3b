package io.cusinart.core.transport;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/**
 * The connections to all peers. Each peer has two pools: a small one whose connections short
 * streams share, and one for long-lived streams, which keep their connections. So long-lived
 * streams never keep a short one waiting. The connection of a long-lived stream is closed soon
 * after that stream, because it is rarely used again and its keep-alives would load both nodes.
 * Thread-safe.
 */
final class ConnectionPools {

  /**
   * Maximum number of long-lived streams to one peer. There is one for each protocol between two
   * nodes, so more of them are a fault of the program that opens them.
   */
  static final int MAX_LONG_LIVED = 64;

  static final ConnectionPool.Limit LONG_LIVED =
      new ConnectionPool.Limit(
          MAX_LONG_LIVED, "the maximum of long-lived streams to a node", false);

  /** Opens connections to a peer. */
  interface Connector {

    /** Opens a connection that reports to this pool when it becomes idle or closes. */
    CompletableFuture<Connection> connect(InetSocketAddress peer, ConnectionPool pool);
  }

  private record Key(InetSocketAddress peer, boolean longLived) {}

  private final IntSupplier maxShared;
  private final Connector connector;
  private final Map<Key, ConnectionPool> pools = new ConcurrentHashMap<>();

  /**
   * Creates pools that open connections with this connector.
   *
   * @param maxShared returns the maximum number of connections that short streams to a new peer
   *     share
   */
  ConnectionPools(IntSupplier maxShared, Connector connector) {
    this.maxShared = maxShared;
    this.connector = connector;
  }

  /** Returns the connections to this peer for short or for long-lived streams. */
  ConnectionPool pool(InetSocketAddress peer, boolean longLived) {
    return pools.computeIfAbsent(new Key(peer, longLived), this::newPool);
  }

  private ConnectionPool newPool(Key key) {
    ConnectionPool.Limit limit =
        key.longLived()
            ? LONG_LIVED
            : new ConnectionPool.Limit(
                maxShared.getAsInt(), "cusinart.transport.connections-per-peer");
    return new ConnectionPool(
        key.peer().toString(), limit, pool -> connector.connect(key.peer(), pool));
  }

  /** Closes all pools. New ones are created for later streams. */
  void close() {
    pools.forEach((key, pool) -> {
      if (pools.remove(key, pool)) {
        pool.close();
      }
    });
  }

  /** Returns the number of open connections to this peer. */
  int size(InetSocketAddress peer) {
    return pools.entrySet().stream()
        .filter(each -> each.getKey().peer().equals(peer))
        .mapToInt(each -> each.getValue().size())
        .sum();
  }
}
