package io.cusinart.kvs.resp;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.support.SharedPorts;
import io.cusinart.http.internal.ClientConnection;
import io.cusinart.http.internal.ClientPort;
import io.cusinart.http.internal.ExchangeState;
import io.cusinart.kvs.store.StoreClient;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/** A server that speaks the Redis protocol for a store. Thread-safe. */
public final class RespServer implements AutoCloseable {

  /** A little less than the largest command of the shards. */
  private static final int MAX_REQUEST_BYTES = 7 << 20;

  /** Unread replies at which a connection stops while memory is short. */
  private static final int MAX_UNREAD_BYTES = 64 << 10;

  private final CommandContext context;
  private final Optional<Supplier<SSLEngine>> tls;
  private final EventLoopGroup group;
  private final Channel listening;
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final ClientPort port;
  private final AtomicLong nextId = new AtomicLong();
  private final RequestMetrics metrics;

  private final long startNanos = System.nanoTime();
  private volatile int maxConnections;

  private RespServer(
      StoreClient store,
      RespSettings settings,
      Optional<Supplier<SSLEngine>> tls,
      Map<String, String> details,
      Metrics metrics,
      ClientPort port) {
    this.port = port.withStallTimeout(settings.stallTimeout());
    this.metrics = new RequestMetrics(metrics);
    this.context =
        new CommandContext(store, settings, store.scheduler()::currentTimeMillis, figures(details));
    this.tls = tls;
    this.maxConnections = settings.maxConnections();
    this.group =
        new MultiThreadIoEventLoopGroup(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
            new DefaultThreadFactory("cusinart-kvs", true),
            NioIoHandler.newFactory());
    try {
      this.listening = bind(settings);
    } catch (RuntimeFailure.Invalid notBound) {
      close(group);
      throw notBound;
    }
  }

  /**
   * Starts a server. Blocks until its address is bound.
   *
   * @param tls creates the TLS engine of a connection; empty for connections without TLS
   * @param details lines that {@code INFO} shows in a section of our own
   * @throws RuntimeFailure.Invalid if the address cannot be bound
   */
  public static RespServer start(
      StoreClient store,
      RespSettings settings,
      Optional<Supplier<SSLEngine>> tls,
      Map<String, String> details) {
    return start(store, settings, tls, details, Metrics.NONE);
  }

  /** Starts a server that counts its requests in these metrics. */
  public static RespServer start(
      StoreClient store,
      RespSettings settings,
      Optional<Supplier<SSLEngine>> tls,
      Map<String, String> details,
      Metrics metrics) {
    return start(store, settings, tls, details, metrics, ClientPort.standalone());
  }

  /** Starts a server whose clients share the limits of a node. */
  public static RespServer start(
      StoreClient store,
      RespSettings settings,
      Optional<Supplier<SSLEngine>> tls,
      Map<String, String> details,
      Metrics metrics,
      ClientPort port) {
    return new RespServer(store, settings, tls, details, metrics, port);
  }

  /** Returns the address on which the server listens. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listening.localAddress();
  }

  /** Returns the number of open connections. */
  public int connections() {
    return port.connections();
  }

  /** Changes the limit of connections. Those that are open stay open. */
  public void setMaxConnections(int limit) {
    maxConnections = limit;
  }

  private ServerFigures figures(Map<String, String> details) {
    return new ServerFigures() {
      @Override
      public int port() {
        return address().getPort();
      }

      @Override
      public long uptimeSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
      }

      @Override
      public int connections() {
        return port.connections();
      }

      @Override
      public long commands() {
        return metrics.total();
      }

      @Override
      public long acceptedConnections() {
        return nextId.get();
      }

      @Override
      public Map<String, String> details() {
        return details;
      }
    };
  }

  private Channel bind(RespSettings settings) {
    SharedPorts.requireUnshared(settings.host(), settings.port());
    var bootstrap = new ServerBootstrap();
    if (trustsClients()) {
      bootstrap.handler(
          port.guardAccounts((_, reason) ->
              Unpooled.copiedBuffer("-DENIED " + reason + "\r\n", StandardCharsets.US_ASCII)));
    }
    ChannelFuture bound =
        bootstrap
            .group(group)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, 4_096)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(MAX_UNREAD_BYTES / 2, MAX_UNREAD_BYTES))
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel);
                  }
                })
            .bind(settings.host(), settings.port())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new RuntimeFailure.Invalid(
          "cannot listen on %s:%s: %s; choose another port with --resp-port or kvs.port, or 0 for a free one"
              .formatted(
                  settings.host(), settings.port(), String.valueOf(bound.cause().getMessage())));
    }
    return bound.channel();
  }

  /** Tests if clients need neither a certificate nor a password. */
  private boolean trustsClients() {
    return tls.isEmpty() && !context.needsPassword();
  }

  private void accept(SocketChannel channel) {
    var _ = channels.add(channel);
    tls.ifPresent(engines -> channel.pipeline().addLast(new SslHandler(engines.get())));
    RespSettings settings = context.settings();
    boolean trusted = trustsClients();
    Optional<ClientConnection> admitted =
        port.admit(channel, maxConnections, trusted ? ExchangeState.UNUSED : ExchangeState.IDLE);
    if (admitted.isEmpty()) {
      var refusal =
          Unpooled.copiedBuffer(
              "-ERR max number of clients reached\r\n", StandardCharsets.US_ASCII);
      var _ = channel.writeAndFlush(refusal).addListener(ChannelFutureListener.CLOSE);
      return;
    }
    var memory = new RequestMemory(admitted.get());
    var session =
        new RespSession(
            nextId.incrementAndGet(), String.valueOf(channel.remoteAddress()), trusted, memory);
    var decoder = new RespDecoder(settings.maxValueBytes(), MAX_REQUEST_BYTES, memory);
    var connection = new RespConnection(context, session, decoder, channel, metrics, memory);
    channel.pipeline().addLast(decoder).addLast(connection);
  }

  /** Closes all connections. Blocks for three seconds at most. */
  @Override
  public void close() {
    listening.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
    // Event loops that shut down may not let handlers release what they have received.
    channels.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
    close(group);
  }

  private static void close(EventLoopGroup group) {
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
  }
}
