package io.cusinart.chat.clients;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.SharedPorts;
import io.cusinart.http.internal.ClientConnection;
import io.cusinart.http.internal.ClientPort;
import io.cusinart.http.internal.ExchangeState;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/** Listens for users on a plain port and on one with TLS. Not thread-safe. */
public final class ClientAcceptor implements AutoCloseable {

  /**
   * Limits of the connections.
   *
   * @param maxUnreadBytes bytes that a user may leave unread
   * @param maxLineBytes length of a line
   * @param maxConnections open connections in total
   * @param maxPerAddress open connections from one address
   */
  public record Limits(
      int maxUnreadBytes, int maxLineBytes, int maxConnections, int maxPerAddress) {}

  private final ClientConnections connections;
  private final Limits limits;
  private final ConnectionLimiter limiter;
  private final Consumer<Client> onConnected;
  private final Consumer<String> log;
  private final ClientPort clients;
  private volatile int maxConnections;

  private Optional<Channel> plain = Optional.empty();
  private Optional<Channel> encrypted = Optional.empty();

  /**
   * Creates an acceptor that does not listen yet.
   *
   * @param onConnected receives each new client, on an event loop
   * @param log receives a line for each new client
   */
  public ClientAcceptor(
      ClientConnections connections,
      Limits limits,
      Consumer<Client> onConnected,
      Consumer<String> log) {
    this(connections, limits, onConnected, log, ClientPort.standalone());
  }

  /** Creates an acceptor whose users share the limits of a node. */
  public ClientAcceptor(
      ClientConnections connections,
      Limits limits,
      Consumer<Client> onConnected,
      Consumer<String> log,
      ClientPort clients) {
    this.clients = clients;
    this.maxConnections = limits.maxConnections();
    this.connections = connections;
    this.limits = limits;
    this.limiter = new ConnectionLimiter(limits.maxPerAddress());
    this.onConnected = onConnected;
    this.log = log;
  }

  /**
   * Listens on this address and returns the port. Blocks until the address is bound.
   *
   * @param port 0 selects a free port
   * @throws RuntimeFailure.Invalid if the address cannot be bound
   */
  public int listen(String host, int port) {
    Channel channel = bind(host, port, Optional.empty());
    plain = Optional.of(channel);
    return portOf(channel);
  }

  /**
   * Listens for encrypted connections on this address and returns the port, like {@link #listen}.
   *
   * @param engines creates the engine of each connection
   */
  public int listenWithTls(String host, int port, Supplier<SSLEngine> engines) {
    Channel channel = bind(host, port, Optional.of(engines));
    encrypted = Optional.of(channel);
    return portOf(channel);
  }

  /** Changes the limit of connections. Those that are open stay open. Thread-safe. */
  public void setMaxConnections(int limit) {
    maxConnections = limit;
  }

  private static int portOf(Channel channel) {
    return ((InetSocketAddress) channel.localAddress()).getPort();
  }

  private Channel bind(String host, int port, Optional<Supplier<SSLEngine>> engines) {
    SharedPorts.requireUnshared(host, port);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(connections.group())
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, 4_096)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            // A failed write must not discard the lines that wait in the socket.
            .childOption(ChannelOption.AUTO_CLOSE, false)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator(64, 256, 8_192))
            .childOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(limits.maxUnreadBytes() / 2, limits.maxUnreadBytes()))
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    engines.ifPresent(
                        engine -> channel.pipeline().addLast(new SslHandler(engine.get())));
                    accept(channel);
                  }
                })
            .bind(host, port)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new RuntimeFailure.Invalid(
          "cannot listen on %s:%s: %s; choose another port, or 0 for a free one"
              .formatted(host, port, String.valueOf(bound.cause().getMessage())));
    }
    return bound.channel();
  }

  private void accept(SocketChannel channel) {
    InetSocketAddress from = channel.remoteAddress();
    Client client = connections.createClient(channel);
    channel
        .pipeline()
        .addLast(new TelnetDecoder())
        .addLast(new LineDecoder(limits.maxLineBytes()))
        .addLast(new ClientHandler(client));
    if (!limiter.addConnection(from.getAddress())) {
      refuse(
          client,
          "%s connections from your address are open, close one first"
              .formatted(limits.maxPerAddress()));
      return;
    }
    client.whenEnded(() -> limiter.removeConnection(from.getAddress()));
    Optional<ClientConnection> admitted =
        clients.admit(channel, maxConnections, ExchangeState.UNUSED);
    if (admitted.isEmpty()) {
      refuse(
          client,
          "this server is full (%s connections), try another"
              .formatted(Math.min(maxConnections, clients.connections())));
      return;
    }
    // The room has its own deadlines for a user, who keeps its place from its first line on.
    channel
        .pipeline()
        .get(ClientHandler.class)
        .onLine(() -> admitted.get().setState(ExchangeState.BUSY));
    log.accept("Accepted connection from %s: %s".formatted(from.getHostString(), from.getPort()));
    onConnected.accept(client);
  }

  private static void refuse(Client client, String reason) {
    client.writeAndClose(
        Unpooled.copiedBuffer("*** " + reason + "\n", StandardCharsets.ISO_8859_1));
  }

  /** Stops listening. Open connections stay open. */
  @Override
  public void close() {
    plain.ifPresent(ClientAcceptor::close);
    encrypted.ifPresent(ClientAcceptor::close);
  }

  private static void close(Channel channel) {
    var _ = channel.close();
  }
}
