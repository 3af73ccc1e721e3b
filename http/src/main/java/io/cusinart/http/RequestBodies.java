package io.cusinart.http;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;

/**
 * Reads whole request bodies, within limits for their size, their time and the memory of all of
 * them. Not thread-safe: it belongs to the event loop of one {@link HttpEndpoint}.
 */
public final class RequestBodies {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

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
  private final long maxTotalBytes;
  private long totalBytes;

  /** Creates a reader whose bodies together may take an eighth of the heap. */
  public RequestBodies(Vertx vertx, int maxBodyBytes) {
    this.vertx = vertx;
    this.maxBodyBytes = maxBodyBytes;
    this.maxTotalBytes = Math.max(maxBodyBytes, Runtime.getRuntime().maxMemory() / 8);
  }

  /**
   * Reads a body. Fails with {@link Refused} if a limit is exceeded; the rest of the body is then
   * dropped, so that the client gets to read the reply.
   */
  public Future<byte[]> read(HttpServerRequest request) {
    if (request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)) {
      var _ = request.response().writeContinue();
    }
    var reading = new Reading();
    long timer = vertx.setTimer(TIMEOUT.toMillis(), _ -> reading.onTimeout());
    request
        .handler(reading::add)
        .exceptionHandler(reading.result::tryFail)
        .endHandler(
            _ -> reading.result.tryComplete(reading.body.getBytes(0, reading.body.length())));
    return reading
        .result
        .future()
        .andThen(_ -> {
          vertx.cancelTimer(timer);
          totalBytes -= reading.body.length();
          reading.body = Buffer.buffer(0);
        });
  }

  private final class Reading {

    final Promise<byte[]> result = Promise.promise();
    Buffer body = Buffer.buffer();

    void add(Buffer part) {
      if (result.future().isComplete()) {
        return;
      }
      if (body.length() + part.length() > maxBodyBytes) {
        result.fail(
            new Refused(
                413, "the body has more than %s bytes; send it in parts".formatted(maxBodyBytes)));
      } else if (totalBytes + part.length() > maxTotalBytes) {
        result.fail(
            new Refused(
                503,
                "requests of %s MiB are being received, the limit; try again"
                    .formatted(totalBytes >> 20)));
      } else {
        totalBytes += part.length();
        body.appendBuffer(part);
      }
    }

    void onTimeout() {
      result.tryFail(
          new Refused(408, "the body did not arrive within %s s".formatted(TIMEOUT.toSeconds())));
    }
  }
}
