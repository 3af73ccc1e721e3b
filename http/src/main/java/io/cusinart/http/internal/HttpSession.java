package io.cusinart.http.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open requests of one HTTP connection, and the input that Vert.x has not yet passed to any of
 * them. Used on the channel's event loop.
 */
final class HttpSession implements ClientConnection.Requests {

  private static final AttributeKey<HttpSession> KEY = AttributeKey.valueOf("cusinart-session");

  // The names of Vert.x's handlers in the pipeline.
  private static final String CONNECTION_HANDLER = "handler";
  private static final String UPGRADE_HANDLER = "h2c";

  /** The memory of a decoded request that waits behind another in an HTTP/1.1 pipeline. */
  private static final int PIPELINED_BYTES = 1 << 10;

  private static final int READS_AT_ONCE = 4;

  private final HttpClients clients;
  private final Channel channel;
  private final ClientConnection connection;
  private final Map<HttpServerRequest, ClientExchange> exchanges = new ConcurrentHashMap<>(2);
  private @Nullable Http2Streams streams;
  private long unparsedBytes;
  private long pipelined;
  private long countedBytes;

  HttpSession(HttpClients clients, Channel channel, ClientConnection connection) {
    this.clients = clients;
    this.channel = channel;
    this.connection = connection;
  }

  /** Returns the session of a connection; empty if the connection was refused. */
  static Optional<HttpSession> of(HttpConnection connection) {
    Channel channel = ((ConnectionBase) connection).channelHandlerContext().channel();
    return Optional.ofNullable(channel.attr(KEY).get());
  }

  void start() {
    channel.attr(KEY).set(this);
    connection.setRequests(this);
    // Netty's adaptive allocator pools no large buffers on heaps of up to 512 MiB. Freeing each of
    // them stops all threads of the JVM, unless Unsafe is allowed.
    channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
    // Vert.x stops reading a pipeline only between reads of the event loop.
    channel
        .config()
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_AT_ONCE));
    channel.pipeline().addFirst(new InputHandler());
    var _ =
        channel.closeFuture().addListener(_ -> exchanges.values().forEach(ClientExchange::finish));
  }

  void onProtocolKnown() {
    ChannelPipeline pipeline = channel.pipeline();
    Http2ConnectionHandler http2 = pipeline.get(Http2ConnectionHandler.class);
    if (http2 != null) {
      streams = new Http2Streams(http2, channel, connection, this::onParsed);
    } else if (pipeline.get(RequestHandler.class) == null) {
      pipeline.addBefore(CONNECTION_HANDLER, null, new RequestHandler());
    }
  }

  ClientExchange open(HttpServerRequest request) {
    Http2Streams http2 = streams;
    var exchange =
        new ClientExchange(
            this, request, http2 == null ? Optional.empty() : Optional.of(http2.find(request)));
    exchanges.put(request, exchange);
    clients.countRequests(1);
    connection.setState(ExchangeState.BUSY);
    pipelined = Math.max(0, pipelined - 1);
    onParsed();
    exchange.start();
    return exchange;
  }

  @Nullable ClientExchange find(HttpServerRequest request) {
    return exchanges.get(request);
  }

  void remove(ClientExchange exchange) {
    exchanges.remove(exchange.request());
    clients.countRequests(-1);
    if (exchanges.isEmpty()) {
      connection.setState(ExchangeState.IDLE);
    }
  }

  HttpClients clients() {
    return clients;
  }

  Channel channel() {
    return channel;
  }

  ClientConnection connection() {
    return connection;
  }

  @Override
  public Stream<BufferLease> leases() {
    return exchanges.values().stream().map(ClientExchange::lease);
  }

  @Override
  public void tick(long nanos, boolean outputHasAdvanced) {
    exchanges.values().forEach(each -> each.tick(nanos, outputHasAdvanced));
  }

  private void onParsed() {
    unparsedBytes = 0;
  }

  private void countInput() {
    long bytes = Math.min(unparsedBytes, HttpClients.FRAME_BYTES) + pipelined * PIPELINED_BYTES;
    long difference = bytes - countedBytes;
    countedBytes = bytes;
    if (difference != 0) {
      var _ = connection.lease().add(difference);
    }
  }

  /** Counts the bytes of incomplete heads and frames. */
  private final class InputHandler extends ChannelInboundHandlerAdapter {

    private boolean hasRead;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ChannelPipeline pipeline = context.pipeline();
      if (!hasRead && pipeline.get(CONNECTION_HANDLER) != null) {
        pipeline.addBefore(CONNECTION_HANDLER, null, new UpgradeDetector());
      }
      hasRead = true;
      unparsedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
      context.fireChannelRead(message);
      countInput();
    }
  }

  /**
   * Puts a {@link RequestHandler} in front of Vert.x's handler for upgrades. That one exists only
   * after the first bytes have shown a connection without TLS to be HTTP/1.1.
   */
  private final class UpgradeDetector extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (context.pipeline().get(UPGRADE_HANDLER) != null) {
        context.pipeline().addBefore(UPGRADE_HANDLER, null, new RequestHandler());
      }
      context.fireChannelRead(message);
      context.pipeline().remove(this);
    }
  }

  /** Sees the decoded parts of HTTP/1.1 requests before Vert.x does. */
  private final class RequestHandler extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        pipelined++;
        // The body of an upgraded request bypasses flow control, so it stays with HTTP/1.1.
        if (request.headers().contains(HttpHeaderNames.UPGRADE) && mayHaveBody(request)) {
          request.headers().remove(HttpHeaderNames.UPGRADE);
        }
      }
      if (message instanceof HttpObject) {
        onParsed();
      }
      context.fireChannelRead(message);
    }

    private static boolean mayHaveBody(HttpRequest request) {
      return request.decoderResult().isFailure()
          || HttpUtil.isTransferEncodingChunked(request)
          || HttpUtil.getContentLength(request, 0L) > 0;
    }
  }
}
