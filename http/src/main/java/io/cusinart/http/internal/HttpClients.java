package io.cusinart.http.internal;

import io.cusinart.core.transport.security.HttpRefusal;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.transport.Transport;

/**
 * Applies the limits of a {@link ClientPort} to the connections and requests of a Vert.x server.
 * Used on the server's only event loop.
 */
public final class HttpClients {

  /** The HTTP/2 window of a new stream, which is the most that a request buffers while it waits. */
  public static final int STREAM_WINDOW_BYTES = 65_535;

  /** The largest HTTP/2 frame, and the largest part of an HTTP/1.1 body. */
  public static final int FRAME_BYTES = 64 << 10;

  /** The window of a stream whose body is being consumed, for links with a long round trip. */
  static final int WIDE_WINDOW_BYTES = 1 << 20;

  private static final int MAX_CONNECTIONS = 12_000;
  private static final int MAX_UNREAD_REFUSALS = 1_000;
  private static final int HEAP_BYTES_PER_CONNECTION = 20 << 10;
  private static final int HEAP_BYTES_PER_TLS_CONNECTION = 48 << 10;

  private final ClientPort port;
  private final int maxConnections;
  private int requests;
  private int wideStreams;

  /** Creates the limits of a server that has no connections yet. */
  public HttpClients(ClientPort port, boolean tls) {
    this.port = port;
    this.maxConnections = limitFor(tls ? HEAP_BYTES_PER_TLS_CONNECTION : HEAP_BYTES_PER_CONNECTION);
  }

  private static int limitFor(int heapBytesEach) {
    return (int) Math.min(MAX_CONNECTIONS, Runtime.getRuntime().maxMemory() / heapBytesEach);
  }

  /** Returns the number of requests that a server may have open. */
  public static int maxRequests() {
    return limitFor(HEAP_BYTES_PER_CONNECTION);
  }

  /**
   * Returns the transport for the server. It sees each connection when it is accepted; Vert.x
   * reports one only after its first request or its TLS handshake.
   *
   * @param checksAccounts whether the port has no other authentication
   */
  public Transport transport(boolean checksAccounts) {
    var nio =
        new NioTransport() {
          @Override
          public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domain) {
            return () -> {
              var listening = new NioServerSocketChannel();
              if (checksAccounts) {
                listening.pipeline().addLast(port.guardAccounts(HttpRefusal::encode));
              }
              listening.pipeline().addLast(new AcceptHandler());
              return listening;
            };
          }
        };
    return new TransportInternal("nio", true, null, nio);
  }

  private final class AcceptHandler extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      ((Channel) accepted)
          .pipeline()
          .addFirst(
              new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel channel) {
                  admit(channel);
                }
              });
      context.fireChannelRead(accepted);
    }
  }

  private void admit(Channel channel) {
    port.admit(channel, maxConnections, ExchangeState.IDLE)
        .ifPresentOrElse(
            connection -> new HttpSession(this, channel, connection).start(),
            () -> {
              var _ = channel.close();
            });
  }

  /** Handles a connection whose protocol is now known. */
  public void onConnection(HttpConnection connection) {
    HttpSession.of(connection).ifPresent(HttpSession::onProtocolKnown);
  }

  /** Returns a handler that passes each request on with a {@link ClientExchange}, or refuses it. */
  public Handler<HttpServerRequest> guard(Handler<HttpServerRequest> handler) {
    return request ->
        HttpSession.of(request.connection())
            .ifPresent(session -> {
              boolean hasPlace = requests < maxRequests() || port.revokeIdlestRequest();
              ClientExchange exchange = session.open(request);
              if (hasPlace && !port.isExhausted()) {
                handler.handle(request);
              } else if (requests > maxRequests() + MAX_UNREAD_REFUSALS) {
                exchange.execute(exchange::abort);
              } else {
                exchange.refuse();
              }
            });
  }

  void countRequests(int difference) {
    requests += difference;
  }

  /** Counts a stream with a wide window, unless these could fill an eighth of the budget. */
  boolean tryAddWideStream() {
    boolean allowed = (wideStreams + 1L) * WIDE_WINDOW_BYTES <= port.limitBytes() / 8;
    wideStreams += allowed ? 1 : 0;
    return allowed;
  }

  void removeWideStream() {
    wideStreams--;
  }
}
