package io.cusinart.core.transport;

import io.cusinart.core.settings.PoolSettings;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Adds TLS and the handlers of a connection to the sockets of a node. Thread-safe. */
final class Pipelines {

  private final ChannelBootstraps bootstraps;
  private final Connection.Owner owner;
  private final Supplier<PoolSettings> times;
  private final boolean readsZstd;
  private volatile Duration longestPause = Duration.ZERO;

  Pipelines(
      ChannelBootstraps bootstraps,
      Connection.Owner owner,
      Supplier<PoolSettings> times,
      boolean readsZstd) {
    this.bootstraps = bootstraps;
    this.owner = owner;
    this.times = times;
    this.readsZstd = readsZstd;
  }

  PoolSettings times() {
    return times.get();
  }

  /** Sets the silence that the peers of later connections are asked to tolerate. */
  void announcePauses(Duration longest) {
    longestPause = longest;
  }

  /** Initializes a new socket, as an inbound connection if {@code pool} is null. */
  void initialize(Channel channel, @Nullable ConnectionPool pool) {
    // Thin clients may arrive in bursts. A member's pool must soon try a restarted peer again.
    boolean thin = pool != null && !longestPause.isZero();
    Duration timeout = times().negotiateTimeout();
    bootstraps.addTls(channel, pool == null, thin ? Handshakes.patient(timeout) : timeout);
    var _ = addConnection(channel, pool);
  }

  /** Starts a connection on a socket, an inbound one if {@code pool} is null. */
  CompletableFuture<Connection> startConnection(RawSocket socket, @Nullable ConnectionPool pool) {
    return socket.attach(channel -> addConnection(channel, pool));
  }

  private Connection addConnection(Channel channel, @Nullable ConnectionPool pool) {
    var connection = new Connection(owner, times(), pool);
    channel
        .pipeline()
        .addLast(new FrameDecoder(pool == null))
        .addLast(new CompressionNotice(readsZstd))
        .addLast(new ClientNotices(longestPause, connection))
        .addLast(connection);
    return connection;
  }

  /**
   * Starts TLS on a socket, inside any TLS that it has, and returns the socket after the handshake.
   * Does nothing else if this node has no certificate. Fails with a {@link NegotiationFailure}.
   *
   * @param asServer whether the other end starts the handshake
   */
  CompletableFuture<RawSocket> secure(RawSocket socket, boolean asServer) {
    return secure(socket, asServer, times().negotiateTimeout());
  }

  /** Like {@link #secure(RawSocket, boolean)}, with another timeout. */
  CompletableFuture<RawSocket> secure(RawSocket socket, boolean asServer, Duration timeout) {
    var ready = new CompletableFuture<RawSocket>();
    return socket
        .attach(channel -> {
          bootstraps.addTls(channel, asServer, timeout);
          var inner = new RawSocket(channel);
          ChannelBootstraps.whenReady(channel, failed -> complete(ready, inner, failed));
          return inner;
        })
        .thenCompose(_ -> ready);
  }

  private static void complete(
      CompletableFuture<RawSocket> ready, RawSocket socket, @Nullable Throwable failed) {
    if (failed == null) {
      ready.complete(socket);
    } else {
      socket.close();
      ready.completeExceptionally(
          new NegotiationFailure(
              NegotiationFailure.Kind.UNREACHABLE, ChannelBootstraps.reason(failed)));
    }
  }
}
