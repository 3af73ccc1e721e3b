package io.cusinart.http;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.support.SharedPorts;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.http.internal.ClientPort;
import io.cusinart.http.internal.HttpClients;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import io.vertx.core.transport.Transport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port of a service for HTTP/1.1 and HTTP/2, with an event loop of its own. Thread-safe.
 *
 * <p>The port uses TLS if the node has a certificate, and follows its renewals. Without one it must
 * be on a loopback address. Idle and stalled clients are disconnected.
 */
public final class HttpEndpoint implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);
  private static final int MAX_STREAMS = 1_000;

  /** Covers the windows of all streams, so that a stream that waits cannot block the others. */
  private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

  /** Streams that a client may cancel in 30 s. A gRPC client has no other way to end a stream. */
  private static final int MAX_RESETS = 300_000;

  private static final int MAX_HEAD_BYTES = 16 * 1_024;
  private static final Duration BIND_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

  /** The way in which clients prove who they are. */
  public enum Clients {
    /**
     * Each client presents a certificate of the cluster's authority, see {@link HttpCaller}.
     * Without TLS, it runs under one of the {@link
     * io.cusinart.core.transport.security.AllowedAccounts}.
     */
    CERTIFICATE,
    /** The service authenticates each request itself. */
    CHECKED_BY_SERVICE
  }

  /**
   * Where and for whom a port listens.
   *
   * @param section the section with the settings {@code host} and {@code port}, for messages
   * @param port 0 selects a free one
   */
  public record Binding(String section, String host, int port, Clients clients) {}

  private final Vertx vertx;
  private final HttpServer server;
  private final InetSocketAddress address;
  private final AtomicBoolean closed = new AtomicBoolean();

  private HttpEndpoint(Vertx vertx, HttpServer server, InetSocketAddress address) {
    this.vertx = vertx;
    this.server = server;
    this.address = address;
  }

  /**
   * Binds a port. Blocks.
   *
   * @param section the section with the settings {@code host} and {@code port}, for messages, such
   *     as {@code cusinart.files}
   * @param port 0 selects a free one
   * @param handlers creates the handler of all requests, which runs on the event loop
   * @throws RuntimeFailure.Invalid if the port cannot be bound, or other machines could reach it
   *     without TLS
   */
  public static HttpEndpoint start(
      KernelServices node,
      String section,
      String host,
      int port,
      Clients clients,
      Function<Vertx, Handler<HttpServerRequest>> handlers) {
    return start(
        ClientPort.of(node, section.substring(section.lastIndexOf('.') + 1)),
        node.findService(TlsIdentity.class),
        new Binding(section, host, port, clients),
        handlers);
  }

  /** Binds a port in a process that is not a node. The port uses TLS if there is an identity. */
  public static HttpEndpoint start(
      Optional<TlsIdentity> identity,
      String section,
      String host,
      int port,
      Clients clients,
      Function<Vertx, Handler<HttpServerRequest>> handlers) {
    return start(
        ClientPort.standalone(), identity, new Binding(section, host, port, clients), handlers);
  }

  /** Binds a port whose clients count against the given limits. */
  public static HttpEndpoint start(
      ClientPort limits,
      Optional<TlsIdentity> identity,
      Binding binding,
      Function<Vertx, Handler<HttpServerRequest>> handlers) {
    InetAddress local = resolve(binding.section(), binding.host(), identity.isPresent());
    SharedPorts.requireUnshared(local.getHostAddress(), binding.port());
    HttpServerOptions options = options().setHost(local.getHostAddress()).setPort(binding.port());
    identity.ifPresent(each -> useTls(options, each, binding.clients()));
    var clients = new HttpClients(limits, identity.isPresent());
    Transport transport =
        clients.transport(identity.isEmpty() && binding.clients() == Clients.CERTIFICATE);
    Vertx vertx = Vertx.builder().with(vertxOptions()).withTransport(transport).build();
    HttpServer server =
        vertx
            .createHttpServer(options)
            .connectionHandler(clients::onConnection)
            .exceptionHandler(failed -> LOG.debug("A connection has failed", failed))
            .requestHandler(clients.guard(handlers.apply(vertx)));
    Optional<Throwable> failure = await(server.listen(), BIND_TIMEOUT);
    if (failure.isPresent()) {
      var _ = await(vertx.close(), GRACE_PERIOD);
      throw new RuntimeFailure.Invalid(
          "port %s on %s cannot be bound (%s); stop the program that uses it, which may be another service of this node, or choose another %s.port"
              .formatted(
                  binding.port(), binding.host(), failure.get().getMessage(), binding.section()));
    }
    return new HttpEndpoint(vertx, server, new InetSocketAddress(local, server.actualPort()));
  }

  /** Returns whether the ports of this node use TLS. */
  public static boolean usesTls(KernelServices node) {
    return node.findService(TlsIdentity.class).isPresent();
  }

  private static InetAddress resolve(String section, String host, boolean tls) {
    try {
      InetAddress local = InetAddress.getAllByName(host)[0];
      if (!tls && !local.isLoopbackAddress()) {
        throw new RuntimeFailure.Invalid(
            "%s.host is [%s], which other machines can reach; start the node with --tls DIR, or use 127.0.0.1"
                .formatted(section, host));
      }
      return local;
    } catch (UnknownHostException _) {
      throw new RuntimeFailure.Invalid(
          "%s.host is [%s], which cannot be resolved; use an address of this machine"
              .formatted(section, host));
    }
  }

  private static VertxOptions vertxOptions() {
    return new VertxOptions()
        .setEventLoopPoolSize(1)
        .setWorkerPoolSize(1)
        .setUseDaemonThread(true)
        // The node reports stalls itself; Vert.x would log a stack trace each second.
        .setBlockedThreadCheckInterval(TimeUnit.HOURS.toMillis(1))
        .setFileSystemOptions(
            new FileSystemOptions()
                .setClassPathResolvingEnabled(false)
                .setFileCachingEnabled(false));
  }

  private static HttpServerOptions options() {
    return new HttpServerOptions()
        .setTcpKeepAlive(true)
        .setMaxInitialLineLength(MAX_HEAD_BYTES)
        .setMaxHeaderSize(MAX_HEAD_BYTES)
        .setMaxChunkSize(HttpClients.FRAME_BYTES)
        .setHttp2RstFloodMaxRstFramePerWindow(MAX_RESETS)
        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
        .setInitialSettings(
            new Http2Settings()
                .setMaxConcurrentStreams(MAX_STREAMS)
                .setMaxFrameSize(HttpClients.FRAME_BYTES)
                .setInitialWindowSize(HttpClients.STREAM_WINDOW_BYTES));
  }

  private static void useTls(HttpServerOptions options, TlsIdentity identity, Clients clients) {
    options
        .setSsl(true)
        .setUseAlpn(true)
        .setEnabledSecureTransportProtocols(Set.of("TLSv1.3"))
        .setKeyCertOptions(KeyCertOptions.wrap(identity.keys()))
        .setTrustOptions(TrustOptions.wrap(identity.trust()))
        .setClientAuth(clients == Clients.CERTIFICATE ? ClientAuth.REQUIRED : ClientAuth.NONE);
  }

  private static Optional<Throwable> await(Future<?> future, Duration timeout) {
    return Optional.ofNullable(
        future
            .toCompletionStage()
            .toCompletableFuture()
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .handle((_, failed) -> failed)
            .join());
  }

  /** Returns the address that was bound. */
  public InetSocketAddress address() {
    return address;
  }

  /** Gives open requests a second to end, then closes all connections. Blocks for at most 3 s. */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      var _ = await(server.shutdown(GRACE_PERIOD), GRACE_PERIOD.multipliedBy(2));
      var _ = await(vertx.close(), GRACE_PERIOD);
    }
  }
}
