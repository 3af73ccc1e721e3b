package io.cusinart.http;

import io.cusinart.http.internal.ClientExchange;
import io.cusinart.http.internal.ExchangeState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads whole request bodies, within limits for their size, their time and the node's memory
 * budget. Not thread-safe: it belongs to the event loop of one {@link HttpEndpoint}.
 */
public final class RequestBodies {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Smaller parts are joined, since each has an overhead. */
  private static final int MIN_PART_BYTES = 4 << 10;

  /** A body that was not read, with the status for the reply. */
  public static final class Refused extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int status;

    private Refused(int status, String message) {
      super(message, null, false, false);
      this.status = status;
    }

    /** Returns 408, 413 or 503. */
    public int status() {
      return status;
    }
  }

  private final Vertx vertx;
  private final int maxBodyBytes;

  /** Creates a reader. A body counts against the budget until the reply to it has left. */
  public RequestBodies(Vertx vertx, int maxBodyBytes) {
    this.vertx = vertx;
    this.maxBodyBytes = maxBodyBytes;
  }

  /**
   * Reads a body. Fails with {@link Refused} if a limit is exceeded; the rest of the body is then
   * dropped, so that the client gets to read the reply.
   */
  public Future<byte[]> read(HttpServerRequest request) {
    ClientExchange exchange = ClientExchange.of(request);
    if (request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)) {
      var _ = request.response().writeContinue();
    }
    var reading = new Reading(exchange);
    long timer = vertx.setTimer(TIMEOUT.toMillis(), _ -> reading.onTimeout());
    exchange.setState(ExchangeState.WAITING);
    request
        .handler(reading::add)
        .exceptionHandler(reading.result::tryFail)
        .endHandler(_ -> reading.result.tryComplete(reading.join()));
    return reading
        .result
        .future()
        .andThen(result -> {
          vertx.cancelTimer(timer);
          reading.parts.clear();
          exchange.setState(ExchangeState.BUSY);
          if (result.failed()) {
            exchange.discardInput();
            var _ = exchange.lease().add(-reading.length);
          }
        });
  }

  private final class Reading {

    final Promise<byte[]> result = Promise.promise();
    final ClientExchange exchange;
    final List<Buffer> parts = new ArrayList<>();
    int length;

    Reading(ClientExchange exchange) {
      this.exchange = exchange;
    }

    void add(Buffer part) {
      exchange.countInput();
      length += part.length();
      if (length > maxBodyBytes) {
        result.tryFail(
            new Refused(
                413, "the body has more than %s bytes; send it in parts".formatted(maxBodyBytes)));
      } else if (!exchange.hasRoom()) {
        result.tryFail(
            new Refused(
                503,
                "requests and replies take %s MiB, the limit of this node; try again"
                    .formatted(exchange.port().limitBytes() >> 20)));
      } else if (part.length() >= MIN_PART_BYTES) {
        parts.add(part);
      } else if (parts.isEmpty() || parts.getLast().length() >= MIN_PART_BYTES) {
        parts.add(Buffer.buffer(part.length()).appendBuffer(part));
      } else {
        parts.getLast().appendBuffer(part);
      }
    }

    byte[] join() {
      var body = new byte[length];
      int offset = 0;
      for (Buffer each : parts) {
        each.getBytes(0, each.length(), body, offset);
        offset += each.length();
      }
      return body;
    }

    void onTimeout() {
      result.tryFail(
          new Refused(408, "the body did not arrive within %s s".formatted(TIMEOUT.toSeconds())));
    }
  }
}
