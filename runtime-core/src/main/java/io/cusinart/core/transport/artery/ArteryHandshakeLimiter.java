package io.cusinart.core.transport.artery;

import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PendingHandshakes;
import io.cusinart.core.transport.security.RateLimitedLog;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.impl.FanIn;
import org.slf4j.LoggerFactory;

/**
 * Limits the number and duration of pending handshakes at Artery's port. Thread-safe.
 *
 * <p>Artery has neither limit, and a pending connection costs about 120 KiB: 10,000 of them, which
 * need no certificate, would exhaust a node's memory. The only part of a connection that Artery
 * lets other code create is its TLS engine. This class therefore closes a connection by sending the
 * actor that requested the engine a message which reports a network failure. This relies on
 * internals of Pekko; {@code ArteryHandshakeLimiterTest} fails if they change.
 */
final class ArteryHandshakeLimiter implements ArteryEngine.Listener {

  /** Number of nodes that can connect at the same moment; others try again. */
  private static final int MAX_PENDING = 64;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Index of the input of Pekko's TLS actor that receives bytes from the network. */
  private static final int FROM_NETWORK = 0;

  private final RateLimitedLog log = new RateLimitedLog(LoggerFactory.getLogger(AuditLog.LOGGER));
  private final Map<ArteryEngine, ActorRef> connections = new ConcurrentHashMap<>();
  private final PendingHandshakes<ArteryEngine> pending =
      new PendingHandshakes<>(
          MAX_PENDING, engine -> close(engine, "too many others wait without a certificate"));
  private final int maxFrameBytes;

  ArteryHandshakeLimiter(ActorSystem system) {
    var settings = system.settings().config().getConfig("pekko.remote.artery.advanced");
    this.maxFrameBytes =
        Math.toIntExact(
            Math.max(
                settings.getBytes("maximum-frame-size"),
                settings.getBytes("maximum-large-frame-size")));
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                CHECK_INTERVAL, CHECK_INTERVAL, this::closeExpired, system.dispatcher());
  }

  private void closeExpired() {
    String why = "its handshake was not complete within %s".formatted(TIMEOUT);
    pending.expired(TIMEOUT).forEach(each -> close(each, why));
  }

  /** Returns the engine for a new inbound connection. Called by the actor that uses it. */
  SSLEngine onAccepted(SSLEngine bare) {
    var engine = new ArteryEngine(bare, new ArteryFrameGuard(maxFrameBytes), this);
    connections.put(engine, caller());
    pending.arrived(engine);
    return engine;
  }

  private static ActorRef caller() {
    return ActorCell.contextStack()
        .get()
        .find(context -> context != null)
        .map(ActorContext::self)
        .getOrElse(() -> {
          throw new IllegalStateException("Pekko asks for an engine outside of an actor");
        });
  }

  private void close(ArteryEngine engine, String why) {
    ActorRef connection = connections.remove(engine);
    if (connection != null && !engine.isInboundDone()) {
      logRejection(why);
      connection.tell(new FanIn.OnError(FROM_NETWORK, new SSLException(why)), ActorRef.noSender());
    }
  }

  private void logRejection(String why) {
    log.add("A connection to the actor system was refused: " + why);
  }

  @Override
  public void onHandshakeDone(ArteryEngine engine) {
    pending.left(engine);
    connections.remove(engine);
  }

  @Override
  public void onRejected(ArteryEngine engine, SSLException why) {
    pending.left(engine);
    connections.remove(engine);
    logRejection(String.valueOf(why.getMessage()));
  }
}
