package io.cusinart.core.transport;

import io.cusinart.core.transport.security.TlsIdentity;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Creates sockets, and their TLS handlers if the node has an identity. Thread-safe.
 *
 * @param identity the node's certificate and key; null for connections without TLS
 */
record ChannelBootstraps(@Nullable TlsIdentity identity) {

  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(2 * FrameEncoder.TARGET_BODY, 8 * FrameEncoder.TARGET_BODY);

  /**
   * Each arena that a thread has used keeps 4 MiB. Task threads write too, so they would use all of
   * Netty's default arenas, which are two of each kind for each processor.
   */
  private static final int ARENAS =
      Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);

  static final PooledByteBufAllocator ALLOCATOR =
      new PooledByteBufAllocator(
          /* preferDirect= */ true,
          Math.min(ARENAS, PooledByteBufAllocator.defaultNumHeapArena()),
          Math.min(ARENAS, PooledByteBufAllocator.defaultNumDirectArena()),
          PooledByteBufAllocator.defaultPageSize(),
          PooledByteBufAllocator.defaultMaxOrder(),
          PooledByteBufAllocator.defaultSmallCacheSize(),
          PooledByteBufAllocator.defaultNormalCacheSize(),
          PooledByteBufAllocator.defaultUseCacheForAllThreads());

  private static final int MAX_REASON_LENGTH = 500;

  /** Maximum time for which a peer that does not read can delay the closing of a connection. */
  private static final long CLOSE_MILLIS = 500;

  /**
   * Returns an allocator whose buffers hold several frames while large messages arrive, and are
   * small otherwise.
   */
  private static RecvByteBufAllocator receiveBuffers() {
    return new AdaptiveRecvByteBufAllocator(1_024, 16 * 1_024, 4 * FrameEncoder.TARGET_BODY);
  }

  /** Returns a bootstrap for inbound connections, without their handlers. */
  static ServerBootstrap accepting(EventLoopGroup group) {
    return new ServerBootstrap()
        .group(group)
        .channelFactory(DirectWriteSocketChannel.Server::new)
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.ALLOCATOR, ALLOCATOR)
        .childOption(ChannelOption.RECVBUF_ALLOCATOR, receiveBuffers())
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
  }

  /** Returns a bootstrap for outbound connections, without their handlers. */
  static Bootstrap connecting(EventLoopGroup group, Duration timeout) {
    return new Bootstrap()
        .group(group)
        .channelFactory(DirectWriteSocketChannel::new)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.ALLOCATOR, ALLOCATOR)
        .option(ChannelOption.RECVBUF_ALLOCATOR, receiveBuffers())
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis());
  }

  /** Adds a TLS handler to the end of the pipeline, if the node has an identity. */
  void addTls(Channel channel, boolean accepted, Duration timeout) {
    addTls(channel, accepted, timeout, Handshakes.executorFor(channel));
  }

  /** Adds a TLS handler whose handshake runs on this executor. */
  void addTls(Channel channel, boolean accepted, Duration timeout, Executor steps) {
    if (identity != null) {
      SSLEngine engine = engine(identity, channel, accepted);
      SslHandler handler =
          accepted
              ? Handshakes.forServer(engine, steps, channel, timeout)
              : Handshakes.forClient(engine, steps, timeout);
      handler.setCloseNotifyFlushTimeoutMillis(CLOSE_MILLIS);
      channel.pipeline().addLast(handler);
    }
  }

  private static SSLEngine engine(TlsIdentity identity, Channel channel, boolean accepted) {
    if (accepted) {
      return identity.serverEngine();
    }
    return channel.remoteAddress() instanceof InetSocketAddress peer
        ? identity.clientEngine(peer.getHostString(), peer.getPort())
        : identity.clientEngine("", 0);
  }

  /**
   * Closes the socket immediately. The normal way of closing would wait for a handshake in
   * progress, which a silent peer can delay until the timeout.
   */
  static void closeSocket(Channel channel) {
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    var _ = tls == null ? channel.close() : tls.close();
  }

  /**
   * Returns the handler whose peer is the other end of the connection, or null without TLS. A
   * relayed connection has a handler for the relay before it.
   */
  static @Nullable SslHandler innermostTls(Channel channel) {
    SslHandler innermost = null;
    for (var entry : channel.pipeline()) {
      innermost = entry.getValue() instanceof SslHandler handler ? handler : innermost;
    }
    return innermost;
  }

  /**
   * Calls {@code done} with null once the connection is usable, after the handshake if it uses TLS;
   * otherwise with the failure.
   */
  static void whenReady(Channel channel, Consumer<@Nullable Throwable> done) {
    SslHandler handler = innermostTls(channel);
    if (handler == null) {
      done.accept(null);
    } else {
      handler.handshakeFuture().addListener(handshake -> done.accept(handshake.cause()));
    }
  }

  /**
   * Tests if the peer has given up the handshake, for example after its timeout. The JDK names a
   * received alert only in the message. The supervisor of a host probes its node with this alert.
   */
  static boolean isAbandoned(SSLException failed) {
    String reason = reason(failed);
    return reason.startsWith("(user_canceled)") || reason.endsWith(": user_canceled");
  }

  /**
   * Returns the innermost message of an exception, which is the most useful one. It may come from
   * an untrusted peer, so its length is limited.
   */
  static String reason(Throwable thrown) {
    String deepest = "";
    for (Throwable next = thrown; next != null; next = next.getCause()) {
      deepest = next.getMessage() == null ? deepest : next.getMessage();
      if (next instanceof CertificateException) {
        break;
      }
    }
    if (deepest.isEmpty()) {
      return thrown instanceof ClosedChannelException
          ? "the peer closed it; is cusinart.tls.enabled the same there?"
          : thrown.toString();
    }
    return deepest.length() > MAX_REASON_LENGTH
        ? deepest.substring(0, MAX_REASON_LENGTH) + "…"
        : deepest;
  }
}
