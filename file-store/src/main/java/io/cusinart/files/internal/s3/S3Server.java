package io.cusinart.files.internal.s3;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.files.FilesSettings;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.objects.FileStore;
import io.cusinart.http.HttpEndpoint;
import io.cusinart.http.internal.ClientExchange;
import io.cusinart.http.internal.ClientPort;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port for S3 clients. Requests run on platform threads, since hashing on virtual threads would
 * keep the Raft replicas from their carriers. Thread-safe.
 */
public final class S3Server implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(S3Server.class);

  /** The blocks that a download holds if it reads ahead from another node. */
  private static final int REMOTE_BLOCKS = 3;

  private static final Duration MAX_QUEUE_TIME = Duration.ofSeconds(30);
  private static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "POST", "DELETE");

  private final FileStore store;
  private final AccessKeys keys;
  private final S3Router router;
  private final Metrics metrics;
  private final Map<String, Metrics.Timer> timers = new ConcurrentHashMap<>();
  private final Map<String, Metrics.Counter> errors = new ConcurrentHashMap<>();
  private final RequestThreads threads;
  private final HttpEndpoint endpoint;

  private S3Server(KernelServices node, FilesSettings settings, FileStore store, AccessKeys keys) {
    this.store = store;
    this.keys = keys;
    this.router = new S3Router(store, settings.domains());
    this.metrics = node.metrics();
    ClientPort port = ClientPort.of(node, "files");
    this.threads = new RequestThreads(port);
    this.endpoint =
        HttpEndpoint.start(
            port,
            node.findService(TlsIdentity.class),
            new HttpEndpoint.Binding(
                "cusinart.files",
                settings.host(),
                settings.port(),
                HttpEndpoint.Clients.CHECKED_BY_SERVICE),
            _ -> this::accept);
  }

  /** Binds the port. Blocks. */
  public static S3Server start(
      KernelServices node, FilesSettings settings, FileStore store, AccessKeys keys) {
    return new S3Server(node, settings, store, keys);
  }

  /** Returns the address that was bound. */
  public InetSocketAddress address() {
    return endpoint.address();
  }

  private void accept(HttpServerRequest request) {
    Context context = requireNonNull(Vertx.currentContext());
    ClientExchange client = ClientExchange.of(request);
    boolean holdsAllChunks = store.nodes().all().size() <= ChunkLocation.COPIES;
    var exchange = new S3Exchange(client, threads, holdsAllChunks ? 1 : REMOTE_BLOCKS);
    long arrivedNanos = System.nanoTime();
    // Set by whichever comes first: a thread, or the end of the time in the queue.
    var claimed = new AtomicBoolean();
    Runnable refuse =
        () -> {
          if (!claimed.getAndSet(true)) {
            fail(
                exchange,
                new S3Exception(
                    503,
                    "SlowDown",
                    "all %s threads of this node are busy; try again"
                        .formatted(RequestThreads.THREADS)));
          }
        };
    long timer = context.owner().setTimer(MAX_QUEUE_TIME.toMillis(), _ -> refuse.run());
    client.onData(() -> {
      if (!client.hasRoom() && client.port().isExhausted()) {
        refuse.run();
      }
    });
    try {
      threads.execute(() -> {
        if (!claimed.getAndSet(true)) {
          context.owner().cancelTimer(timer);
          try (exchange) {
            serve(exchange, arrivedNanos);
          }
        }
      });
    } catch (RejectedExecutionException _) {
      context.owner().cancelTimer(timer);
      refuse.run();
    }
  }

  private void serve(S3Exchange exchange, long arrivedNanos) {
    try {
      refusePreflight(exchange);
      S3Request request = SignatureV2.addressAsSigned(exchange.parse(), keys::secretOf);
      var body = new VerifiedBody(request, authenticate(request), exchange::read);
      router.route(new S3Call(request, body, exchange));
    } catch (S3Exception error) {
      fail(exchange, error);
    } catch (RefusedException refused) {
      fail(exchange, S3Exception.of(refused));
    } catch (RuntimeFailure failure) {
      fail(exchange, S3Exception.of(failure));
    } catch (CancellationException _) {
      fail(
          exchange,
          new S3Exception(503, "ServiceUnavailable", "the node is stopping; use another"));
    } catch (RuntimeException defect) {
      LOG.warn("An S3 request has failed", defect);
      fail(
          exchange,
          new S3Exception(500, "InternalError", "the request has failed; see the node's log"));
    }
    timerOf(exchange.method()).recordNanos(System.nanoTime() - arrivedNanos);
  }

  /**
   * Comes before the signature, which a browser's preflight request lacks or has for another
   * method.
   */
  private static void refusePreflight(S3Exchange exchange) {
    if (exchange.method().equals("OPTIONS")) {
      throw new S3Exception(
          403,
          "AccessForbidden",
          "this store does not support CORS, so scripts of other origins cannot use it; serve it"
              + " under the page's origin, or through a proxy that adds the CORS headers");
    }
  }

  /** Returns the signature if it has version 4. */
  private Optional<SignatureV4> authenticate(S3Request request) {
    String header = request.header("authorization");
    Instant now = Instant.ofEpochMilli(store.now());
    if (header.startsWith(SignatureV4.ALGORITHM + " ")
        || (header.isEmpty() && request.has("X-Amz-Algorithm"))) {
      return Optional.of(SignatureV4.verify(request, keys::secretOf, now));
    } else if (header.startsWith(SignatureV2.PREFIX)
        || (header.isEmpty() && request.has("AWSAccessKeyId"))) {
      SignatureV2.verify(request, keys::secretOf, now);
      return Optional.empty();
    }
    throw S3Exception.denied(
        "the request is not signed; use an S3 client with the store's key pair");
  }

  private void fail(S3Exchange exchange, S3Exception error) {
    errors
        .computeIfAbsent(
            error.code,
            code ->
                metrics.counter(
                    "cusinart_files_errors_total", "S3 requests that have failed.", "code", code))
        .increment();
    exchange.fail(error);
  }

  private Metrics.Timer timerOf(String method) {
    return timers.computeIfAbsent(
        METHODS.contains(method) ? method : "other",
        name ->
            metrics.timer(
                "cusinart_files_request_seconds", "Duration of S3 requests.", "method", name));
  }

  /** Closes all connections, and interrupts the requests in progress. */
  @Override
  public void close() {
    endpoint.close();
    threads.stop();
  }
}
