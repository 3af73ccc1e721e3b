package io.cusinart.core.operator.probes;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.probes.HealthPages.Page;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.settings.HttpSettings;
import io.cusinart.core.support.SharedPorts;
import io.cusinart.core.transport.security.AccountGuard;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.HttpRefusal;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An HTTP server for health probes and metrics, with one request per connection. Thread-safe.
 *
 * <p>It has a single thread that never blocks. A connection is closed after {@link #TIMEOUT}, and
 * when there are {@link #MAX_CONNECTIONS}, the oldest is closed to admit the next.
 */
public final class HealthServer implements AutoCloseable {

  /** The name of the health issue that only a restart resolves. It makes {@code /live} fail. */
  public static final String FATAL_CHECK = "node-failed";

  static final int MAX_CONNECTIONS = 64;
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_LINE_BYTES = 1_024;
  private static final int MAX_HEADER_BYTES = 8_192;

  private final Supplier<List<HealthIssue>> reasons;
  private final MetricsPage metricsPage = new MetricsPage();
  private final Duration timeout;
  private final EventLoopGroup group;
  private final Channel serverChannel;

  /** Open connections, oldest first. Confined to the server's thread. */
  private final Set<Channel> connections = new LinkedHashSet<>();

  private HealthServer(
      HttpSettings settings,
      AllowedAccounts accounts,
      Supplier<List<HealthIssue>> reasons,
      Duration timeout) {
    this.reasons = reasons;
    this.timeout = timeout;
    this.group =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("cusinart-http", true), NioIoHandler.newFactory());
    try {
      this.serverChannel = bind(new InetSocketAddress(settings.host(), settings.port()), accounts);
    } catch (RuntimeException failed) {
      close();
      throw failed;
    }
  }

  /**
   * Starts the server on the address of the settings. Blocks briefly.
   *
   * @param reasons supplies the current health issues; must not block
   * @throws RuntimeFailure.Invalid if the address cannot be bound
   */
  public static HealthServer start(
      HttpSettings settings, AllowedAccounts accounts, Supplier<List<HealthIssue>> reasons) {
    return start(settings, accounts, reasons, TIMEOUT);
  }

  static HealthServer start(
      HttpSettings settings,
      AllowedAccounts accounts,
      Supplier<List<HealthIssue>> reasons,
      Duration timeout) {
    return new HealthServer(settings, accounts, reasons, timeout);
  }

  private Channel bind(InetSocketAddress wanted, AllowedAccounts accounts) {
    SharedPorts.requireUnshared(wanted.getHostString(), wanted.getPort());
    ChannelFuture done =
        new ServerBootstrap()
            .group(group)
            .channel(NioServerSocketChannel.class)
            .handler(new AccountGuard(accounts, HttpRefusal::encode))
            // A client that shuts down its output after the request still gets the metrics.
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    addConnection(channel);
                  }
                })
            .bind(wanted)
            .awaitUninterruptibly();
    if (!done.isSuccess()) {
      throw new RuntimeFailure.Invalid(
          "cannot listen on %s:%d for probes: %s; choose another cusinart.health.http.port (--http-port), or 0 for a free one"
              .formatted(
                  wanted.getHostString(),
                  wanted.getPort(),
                  String.valueOf(done.cause().getMessage())));
    }
    return done.channel();
  }

  private void addConnection(Channel channel) {
    if (connections.size() >= MAX_CONNECTIONS) {
      Iterator<Channel> oldest = connections.iterator();
      Channel closed = oldest.next();
      oldest.remove();
      var _ = closed.close();
    }
    connections.add(channel);
    Runnable cut =
        () -> {
          var _ = channel.close();
        };
    Future<?> end = channel.eventLoop().schedule(cut, timeout.toMillis(), TimeUnit.MILLISECONDS);
    channel
        .closeFuture()
        .addListener(_ -> {
          connections.remove(channel);
          end.cancel(false);
        });
    channel
        .pipeline()
        .addLast(new HttpServerCodec(MAX_LINE_BYTES, MAX_HEADER_BYTES, MAX_HEADER_BYTES))
        .addLast(new ProbeHandler());
  }

  /** Returns the address of the server. */
  public InetSocketAddress address() {
    return (InetSocketAddress) serverChannel.localAddress();
  }

  /** Returns the registry of the metrics that this server serves. */
  public Metrics metrics() {
    return metricsPage.metrics();
  }

  /** Handles the request of one connection. */
  private final class ProbeHandler extends SimpleChannelInboundHandler<HttpObject> {

    private boolean answered;

    /**
     * Answers as soon as the headers have arrived. A request body is not read, because the
     * connection is closed.
     */
    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      if (!answered && part instanceof HttpRequest request) {
        answered = true;
        answer(
            request,
            page -> context.writeAndFlush(response(page)).addListener(ChannelFutureListener.CLOSE));
      }
    }

    private void answer(HttpRequest request, Consumer<Page> reply) {
      if (request.decoderResult().isFailure()) {
        reply.accept(new Page(HttpResponseStatus.BAD_REQUEST.code(), ""));
      } else {
        HealthPages.of(request.method().name(), request.uri(), reasons.get())
            .ifPresentOrElse(reply, () -> metricsPage.request(reply));
      }
    }

    /** Returns the response with its body, which the codec omits after HEAD. */
    private FullHttpResponse response(Page page) {
      byte[] body = page.text().getBytes(StandardCharsets.UTF_8);
      var status = HttpResponseStatus.valueOf(page.status());
      var response =
          new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
      if (status.equals(HttpResponseStatus.METHOD_NOT_ALLOWED)) {
        response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
      }
      response
          .headers()
          .set(HttpHeaderNames.CONTENT_TYPE, page.contentType())
          .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
          .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
          .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      return response;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (!answered && event instanceof ChannelInputShutdownEvent) {
        var _ = context.close();
      }
    }

    /** Closes the connection. Errors of probes are not logged. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }

  /** Stops the server without waiting for open connections. */
  @Override
  public void close() {
    var _ = group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    metricsPage.close();
  }
}
