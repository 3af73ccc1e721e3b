package io.cusinart.core.transport;

import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PendingHandshakes;
import io.cusinart.core.transport.security.RateLimitedLog;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The connections opened by peers. Keeps those whose TLS handshake is pending, and the others,
 * within the {@link ConnectionLimits}. Thread-safe.
 */
final class InboundConnections {

  /**
   * Number of surplus connections that are closed with a goodbye at a time; others are closed
   * silently.
   */
  static final int MAX_GOODBYES = 100;

  private final ConnectionLimits limits;
  private final Set<Connection> accepted = ConcurrentHashMap.newKeySet();
  private final PendingHandshakes<Connection> pendingHandshakes;
  private final RateLimitedLog faultLog =
      new RateLimitedLog(LoggerFactory.getLogger(AuditLog.LOGGER));

  InboundConnections(ConnectionLimits limits) {
    this.limits = limits;
    this.pendingHandshakes = new PendingHandshakes<>(limits::maxPendingHandshakes, this::abort);
  }

  /** Adds a new connection whose peer is not yet known. Called on its event loop. */
  void arrived(Connection connection) {
    pendingHandshakes.arrived(connection);
    ChannelBootstraps.whenReady(
        connection.channel(), failed -> onHandshakeDone(connection, failed));
  }

  private void abort(Connection connection) {
    reportFault(
        "Connection with %s refused: too many others wait without a certificate"
            .formatted(connection.peer()));
    connection.abort();
  }

  private void onHandshakeDone(Connection connection, @Nullable Throwable failed) {
    pendingHandshakes.left(connection);
    if (failed == null && accepted.add(connection)) {
      int beyond = accepted.size() - limits.maxAccepted();
      if (beyond > 0) {
        refuse(connection, beyond > MAX_GOODBYES);
      }
    }
  }

  private void refuse(Connection connection, boolean silently) {
    String why =
        String.format(
            Locale.ROOT,
            "too many connections: %d are allowed (cusinart.transport.max-accepted)",
            limits.maxAccepted());
    reportFault("Connection with %s closed: %s".formatted(connection.peer(), why));
    if (silently) {
      connection.closeSilently();
    } else {
      connection.goodbye(why);
    }
  }

  /** Removes a closed connection. */
  void left(Connection connection) {
    pendingHandshakes.left(connection);
    accepted.remove(connection);
  }

  /** Logs a fault of a peer, at a limited rate. */
  void reportFault(String fault) {
    faultLog.add(fault);
  }
}
