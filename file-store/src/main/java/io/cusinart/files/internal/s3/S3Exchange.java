package io.cusinart.files.internal.s3;

import io.netty.buffer.Unpooled;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One request and its reply as blocking calls, with back-pressure in both directions. Created on
 * the event loop, and then used by one thread.
 */
final class S3Exchange {

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

  /** Time for which the rest of a refused body is dropped, so that its sender reads the reply. */
  private static final Duration LINGER = Duration.ofSeconds(30);

  private static final int WINDOW_BUFFERS = 8;
  private static final byte[] END = {};

  private final Context context;
  private final HttpServerRequest request;
  private final HttpServerResponse response;

  /** Bounded by the number of buffers that were fetched. */
  private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();

  private volatile boolean broken;
  private volatile boolean complete;
  private boolean reading;
  private boolean drained;
  private int taken;
  private Future<Void> lastWrite = Future.succeededFuture();

  S3Exchange(Context context, HttpServerRequest request) {
    this.context = context;
    this.request = request;
    this.response = request.response();
    request.pause();
    request
        .handler(buffer -> {
          if (buffer.length() > 0) {
            received.add(buffer.getBytes(0, buffer.length()));
          } else {
            request.fetch(1);
          }
        })
        .exceptionHandler(_ -> onBroken())
        .endHandler(_ -> {
          complete = true;
          received.add(END);
        });
    response.closeHandler(_ -> onBroken());
  }

  private void onBroken() {
    broken = true;
    received.add(END);
  }

  String method() {
    return request.method().name();
  }

  S3Request parse() {
    var headers = new HashMap<String, String>();
    request
        .headers()
        .forEach(each ->
            headers.merge(
                each.getKey().toLowerCase(Locale.ROOT), each.getValue(), (a, b) -> a + "," + b));
    if (request.version() == HttpVersion.HTTP_2 && request.authority() != null) {
      int port = request.authority().port();
      headers.put("host", request.authority().host() + (port < 0 ? "" : ":" + port));
    }
    return S3Request.parse(
        method(),
        Objects.requireNonNullElse(request.path(), ""),
        Objects.requireNonNullElse(request.query(), ""),
        headers);
  }

  private boolean expectsContinue() {
    return request.headers().contains("expect", "100-continue", true);
  }

  /** Returns the next bytes of the body; none at its end. */
  byte[] read() {
    if (drained) {
      return END;
    } else if (!reading) {
      reading = true;
      if (expectsContinue()) {
        var _ = response.writeContinue();
      }
      fetch(WINDOW_BUFFERS);
    } else if (++taken % (WINDOW_BUFFERS / 2) == 0) {
      fetch(WINDOW_BUFFERS / 2);
    }
    byte[] next = take();
    drained = next.length == 0;
    if (drained && broken && !complete) {
      throw S3Exception.incomplete("the connection was closed");
    }
    return next;
  }

  private void fetch(int buffers) {
    context.runOnContext(_ -> {
      if (!complete) {
        request.fetch(buffers);
      }
    });
  }

  private byte[] take() {
    try {
      byte[] next = received.poll(IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      if (next == null) {
        throw new S3Exception(
            400,
            "RequestTimeout",
            "the body has stalled for %s s; nothing was stored"
                .formatted(IDLE_TIMEOUT.toSeconds()));
      }
      return next;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the node is stopping");
    }
  }

  /** Sets a header of the reply. */
  S3Exchange header(String name, Object value) {
    response.putHeader(name, value.toString());
    return this;
  }

  /** Sends a reply without a body. */
  void send(int status) {
    end(status, END);
  }

  void send(XmlDocument document) {
    header("Content-Type", "application/xml").end(200, document.finish());
  }

  /** Begins a reply whose body follows in {@link #write}. */
  void begin(int status, long length) {
    response.setStatusCode(status);
    header("Content-Length", length);
  }

  /** Sends a block once the one before has left. */
  void write(byte[] block) {
    Future<Void> previous = lastWrite;
    lastWrite = response.write(wrap(block));
    await(previous);
  }

  /** Ends the body. Waits until it has left, so that slow clients cannot pile up buffers. */
  void end(byte[] lastBlock) {
    lastWrite = response.end(wrap(lastBlock));
    dropRestOfBody();
    await(lastWrite);
  }

  private void end(int status, byte[] body) {
    response.setStatusCode(status);
    end(body);
  }

  /** Avoids the copy that {@code Buffer.buffer} makes. */
  private static Buffer wrap(byte[] block) {
    return BufferInternal.buffer(Unpooled.wrappedBuffer(block));
  }

  private static void await(Future<Void> write) {
    if (write.succeeded()) {
      return;
    }
    try {
      write
          .toCompletionStage()
          .toCompletableFuture()
          .get(IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the node is stopping");
    } catch (ExecutionException | TimeoutException _) {
      throw S3Exception.incomplete("the client does not read the reply");
    }
  }

  /** Sends an error, or resets the connection if the reply has begun. Does not block. */
  void fail(S3Exception error) {
    if (response.headWritten() || response.closed()) {
      context.runOnContext(_ -> abort());
      return;
    }
    boolean head = method().equals("HEAD");
    response.headers().clear();
    response.setStatusCode(error.status);
    header("Content-Type", "application/xml");
    if (bodyIsWithheld()) {
      header("Connection", "close");
    }
    // Clients must be able to parse the error, whatever the key that it names.
    String message =
        String.valueOf(error.getMessage()).replaceAll("[\\p{Cntrl}\\uFFFE\\uFFFF]", "?");
    byte[] body = new XmlDocument("Error").add("Code", error.code).add("Message", message).finish();
    var _ = response.end(Buffer.buffer(head ? END : body));
    dropRestOfBody();
  }

  /** Tests if the client may never send the body that it has announced. */
  private boolean bodyIsWithheld() {
    return !reading && expectsContinue() && request.version() != HttpVersion.HTTP_2;
  }

  private void abort() {
    if (request.version() != HttpVersion.HTTP_2
        && request.connection() instanceof ConnectionBase connection) {
      // Vert.x's own close waits for queued writes, which a stalled client never reads.
      var _ = connection.channelHandlerContext().close();
    } else {
      var _ = response.reset();
    }
  }

  private void dropRestOfBody() {
    if (complete) {
      return;
    }
    context.runOnContext(_ -> {
      if (!complete) {
        long timer = context.owner().setTimer(LINGER.toMillis(), _ -> abort());
        request.handler(_ -> {}).endHandler(_ -> context.owner().cancelTimer(timer));
        request.resume();
      }
    });
  }
}
