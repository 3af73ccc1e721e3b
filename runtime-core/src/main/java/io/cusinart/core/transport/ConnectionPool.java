package io.cusinart.core.transport;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The connections to one peer, limited in number. Each carries one stream at a time, and requests
 * are served in order. Thread-safe.
 */
final class ConnectionPool {

  /**
   * Maximum number of waiting requests. It is only exceeded by callers that request streams without
   * waiting for earlier ones.
   */
  static final int MAX_WAITING = 1_000;

  /** Opens connections. */
  interface Connector {

    /** Opens a connection that reports to this pool when it becomes idle or closes. */
    CompletableFuture<Connection> connect(ConnectionPool pool);
  }

  /**
   * The maximum number of connections in a pool.
   *
   * @param origin the setting or rule that the number comes from, for error messages
   * @param keepsUnused whether a connection stays open for {@code idle-close} after its stream
   */
  record Limit(int connections, String origin, boolean keepsUnused) {

    Limit(int connections, String origin) {
      this(connections, origin, true);
    }
  }

  private final String peer;
  private final Limit limit;
  private final Connector connector;
  private final Deque<Connection> idle = new ArrayDeque<>();
  private final Set<Connection> open = new HashSet<>();
  private final Queue<CompletableFuture<Connection>> waiting = new ArrayDeque<>();
  private int connecting;
  private boolean closed;

  /** Creates an empty pool. */
  ConnectionPool(String peer, Limit limit, Connector connector) {
    this.peer = peer;
    this.limit = limit;
    this.connector = connector;
  }

  /** Returns the peer's address. */
  String peer() {
    return peer;
  }

  /** Returns the maximum number of connections. */
  Limit limit() {
    return limit;
  }

  /**
   * Acquires a connection without a stream. A caller cancels the request by completing the future;
   * the connection then goes to the next request.
   */
  CompletableFuture<Connection> acquire() {
    var wanted = new CompletableFuture<Connection>();
    Connection reused = null;
    synchronized (this) {
      if (closed) {
        wanted.completeExceptionally(closedFailure());
      } else if (isQueueFull()) {
        wanted.completeExceptionally(
            failure(
                NegotiationFailure.Kind.POOL_EXHAUSTED,
                "all %d connections are in use and %d wait for one (%s)"
                    .formatted(limit.connections(), MAX_WAITING, limit.origin())));
      } else {
        reused = idle.pollLast();
        if (reused == null) {
          waiting.add(wanted);
        }
      }
    }
    if (reused != null) {
      handOver(reused, wanted);
    } else {
      connectIfNeeded();
    }
    return wanted;
  }

  private boolean isQueueFull() {
    if (waiting.size() >= MAX_WAITING) {
      waiting.removeIf(CompletableFuture::isDone);
    }
    return waiting.size() >= MAX_WAITING;
  }

  private NegotiationFailure failure(NegotiationFailure.Kind kind, String why) {
    return new NegotiationFailure(kind, "no stream to %s: %s".formatted(peer, why));
  }

  private NegotiationFailure closedFailure() {
    return failure(NegotiationFailure.Kind.CLOSED, "this node's transport is closed");
  }

  private void handOver(Connection connection, CompletableFuture<Connection> wanted) {
    if (!wanted.complete(connection)) {
      idle(connection);
    }
  }

  private void connectIfNeeded() {
    synchronized (this) {
      waiting.removeIf(CompletableFuture::isDone);
      if (closed
          || waiting.size() <= connecting
          || open.size() + connecting >= limit.connections()) {
        return;
      }
      connecting++;
    }
    var _ =
        connector
            .connect(this)
            .whenComplete((connection, failed) -> {
              if (failed == null) {
                connected(connection);
              } else {
                failed(failed);
              }
            });
  }

  private void connected(Connection connection) {
    boolean late;
    boolean taken;
    synchronized (this) {
      late = closed;
      // The connection may already be closed, in which case `closed` was called before this method.
      taken = !late && !connection.isClosed() && open.add(connection);
      connecting -= late || taken ? 1 : 0;
    }
    if (taken) {
      idle(connection);
    } else if (late) {
      connection.goodbye("no longer needed");
    } else {
      String why = "it closes connections at once: " + connection.whyClosed();
      failed(failure(NegotiationFailure.Kind.UNREACHABLE, why));
    }
  }

  /**
   * Fails the first waiting request, or all of them if no connection is open, because the peer is
   * then unreachable.
   */
  private void failed(Throwable why) {
    List<CompletableFuture<Connection>> failing = new ArrayList<>();
    synchronized (this) {
      connecting--;
      waiting.removeIf(CompletableFuture::isDone);
      int count = open.isEmpty() ? waiting.size() : 1;
      for (CompletableFuture<Connection> next;
          failing.size() < count && (next = waiting.poll()) != null; ) {
        failing.add(next);
      }
    }
    failing.forEach(each -> each.completeExceptionally(why));
    connectIfNeeded();
  }

  /** Called when a connection no longer carries a stream. */
  void idle(Connection connection) {
    CompletableFuture<Connection> next;
    synchronized (this) {
      if (!open.contains(connection)) {
        return;
      }
      do {
        next = waiting.poll();
      } while (next != null && next.isDone());
      if (next == null) {
        idle.addLast(connection);
        return;
      }
    }
    handOver(connection, next);
  }

  /**
   * Called before a connection closes. It still counts towards the maximum, but is not used for new
   * streams.
   */
  synchronized void closing(Connection connection) {
    idle.remove(connection);
  }

  /** Called when a connection has closed, so that another one may be opened. */
  void closed(Connection connection) {
    synchronized (this) {
      idle.remove(connection);
      open.remove(connection);
    }
    connectIfNeeded();
  }

  /** Fails the waiting requests and all later ones. */
  void close() {
    List<CompletableFuture<Connection>> failing;
    synchronized (this) {
      closed = true;
      failing = List.copyOf(waiting);
      waiting.clear();
      idle.clear();
    }
    failing.forEach(each -> each.completeExceptionally(closedFailure()));
  }

  /** Returns the number of open connections. */
  synchronized int size() {
    return open.size();
  }

  /** Returns whether the maximum number of connections is open. */
  synchronized boolean isFull() {
    return open.size() >= limit.connections();
  }

  /** Returns the number of waiting requests. */
  synchronized int waiting() {
    waiting.removeIf(CompletableFuture::isDone);
    return waiting.size();
  }
}
