package io.cusinart.http.internal;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One HTTP request until its reply has left. Its lease counts the body until the service releases
 * it, and each part of the reply until the socket has taken it. A stalled client loses its stream
 * in HTTP/2, and its connection in HTTP/1.1. Used on the port's event loop.
 */
public final class ClientExchange {

  /** The memory of a header beside its text. */
  private static final int HEADER_BYTES = 64;

  /** The limit on the number of requests covers heads up to this size. */
  private static final int USUAL_HEAD_BYTES = 2 << 10;

  private static final int SMALL_SEND_BUFFER_BYTES = 128 << 10;

  private final HttpSession session;
  private final HttpServerRequest request;
  private final Optional<Http2Streams.Stream> stream;
  private final BufferLease lease;
  private final List<Runnable> whenFinished = new ArrayList<>(2);
  private Runnable onData = () -> {};
  private ExchangeState state = ExchangeState.BUSY;
  private long receivedBytes;
  private long unsentBytes;
  private long measuredBytes;
  private int unsentWrites;
  private boolean hasRoom = true;
  private boolean paused;
  private boolean discarding;
  private boolean wide;
  private boolean finished;

  ClientExchange(
      HttpSession session, HttpServerRequest request, Optional<Http2Streams.Stream> stream) {
    this.session = session;
    this.request = request;
    this.stream = stream;
    this.lease = new BufferLease(port(), state, () -> execute(this::abort));
  }

  /** Returns the exchange of a request that an {@code HttpEndpoint} has just passed on. */
  public static ClientExchange of(HttpServerRequest request) {
    return HttpSession.of(request.connection())
        .map(session -> session.find(request))
        .orElseThrow(() -> new IllegalStateException("the request is not open on an endpoint"));
  }

  void start() {
    stream.ifPresent(each -> each.attach(this));
    long bytes = String.valueOf(request.uri()).length();
    for (var each : request.headers()) {
      bytes += each.getKey().length() + each.getValue().length() + HEADER_BYTES;
    }
    if (bytes > USUAL_HEAD_BYTES) {
      var _ = lease.add(bytes);
    }
  }

  /** Returns the request. Thread-safe. */
  public HttpServerRequest request() {
    return request;
  }

  /** Returns the lease, for further memory that the request needs. Thread-safe. */
  public BufferLease lease() {
    return lease;
  }

  /** Returns the port. Thread-safe. */
  public ClientPort port() {
    return session.connection().port();
  }

  /** Runs an action on the event loop, unless the server has stopped. Thread-safe. */
  public void execute(Runnable action) {
    session.connection().execute(action);
  }

  /** Runs an action when the reply has left or the client is gone, at once if that is past. */
  public void whenFinished(Runnable action) {
    if (finished) {
      action.run();
    } else {
      whenFinished.add(action);
    }
  }

  /** Sets what the service is waiting for. Unsent output always means waiting for the client. */
  public void setState(ExchangeState next) {
    state = next;
    publishState();
  }

  private void publishState() {
    boolean waiting = unsentWrites > 0 || request.response().ended();
    lease.setState(waiting ? ExchangeState.WAITING : state);
  }

  /** Sets an action for the arrival of HTTP/2 data, which also runs while the input is paused. */
  public void onData(Runnable action) {
    onData = action;
  }

  void onData() {
    countInput();
    onData.run();
  }

  /** Adds the part of the body that has arrived to the lease. See {@link #hasRoom}. */
  public void countInput() {
    long before = receivedBytes;
    if (discarding || request.bytesRead() == before) {
      return;
    }
    receivedBytes = request.bytesRead();
    if (receivedBytes / ClientConnection.BUFFER_BYTES > before / ClientConnection.BUFFER_BYTES) {
      lease.onBufferTransferred();
    } else {
      lease.onProgress();
    }
    hasRoom = lease.add(receivedBytes - before);
    if (stream.isPresent() && receivedBytes > HttpClients.STREAM_WINDOW_BYTES && !wide) {
      wide = !finished && session.clients().tryAddWideStream();
      if (wide) {
        stream.get().widenWindow(HttpClients.WIDE_WINDOW_BYTES - HttpClients.STREAM_WINDOW_BYTES);
      }
    }
  }

  /** Returns the length of the body that has been counted, which excludes a discarded rest. */
  public long receivedBytes() {
    return receivedBytes;
  }

  /** Returns whether the budget had room for the last part of the body. */
  public boolean hasRoom() {
    return hasRoom;
  }

  /** Stops or resumes the flow of the body. Bytes that have been read may still be passed on. */
  public void setPaused(boolean next) {
    if (stream.isPresent()) {
      boolean changed = paused != next;
      paused = next;
      if (changed && !request.isEnded()) {
        var _ = next ? request.pause() : request.resume();
      }
      return;
    }
    // Pausing the request would let Vert.x buffer more than a megabyte that nothing counts. Vert.x
    // also stops and resumes reading, for pipelined requests, and must not be overruled.
    ChannelConfig socket = session.channel().config();
    if (next ? socket.isAutoRead() : paused) {
      paused = next;
      socket.setAutoRead(!next);
    }
  }

  /**
   * Limits the output that the kernel holds for this connection from now on. It would otherwise
   * take megabytes for each slow client, which then looks fast while the node fills that buffer.
   */
  public void limitSendBuffer() {
    try {
      session.channel().config().setOption(ChannelOption.SO_SNDBUF, SMALL_SEND_BUFFER_BYTES);
    } catch (ChannelException _) {
      // The client is gone.
    }
  }

  /** Drops the rest of the body, so that its sender gets to read the reply. */
  public void discardInput() {
    if (!discarding && !request.isEnded()) {
      discarding = true;
      request.handler(_ -> {}).endHandler(_ -> finishIfComplete());
    }
    setPaused(false);
  }

  /** Ends the reply with its body. */
  public void end(Buffer body) {
    var _ = send(body.length(), () -> request.response().end(body));
  }

  /**
   * Ends a reply that the client can ask for again: with this body, or with 503 if it has no room.
   */
  public void endOrRefuse(Buffer body) {
    if (lease.tryAdd(body.length())) {
      var _ = lease.add(-body.length());
      end(body);
    } else {
      refuse();
    }
  }

  /**
   * Writes a part of the reply, or its end.
   *
   * @param bytes the memory to count until the part has left
   * @param write performs the write; not called if the client is gone
   */
  public Future<Void> send(long bytes, Supplier<Future<Void>> write) {
    if (finished) {
      return Future.failedFuture("the client is gone");
    }
    Future<Void> written = write.get();
    unsentWrites++;
    unsentBytes += bytes;
    var _ = lease.add(bytes);
    if (request.response().ended()) {
      discardInput();
    }
    publishState();
    return written.andThen(result -> onWritten(bytes, result.succeeded()));
  }

  private void onWritten(long bytes, boolean succeeded) {
    unsentWrites--;
    unsentBytes -= bytes;
    var _ = lease.add(-bytes);
    lease.onBufferTransferred();
    publishState();
    if (succeeded) {
      finishIfComplete();
    } else {
      abort();
    }
  }

  /** Answers a request for which the node has no place. */
  void refuse() {
    request
        .response()
        .setStatusCode(503)
        .putHeader("Retry-After", "1")
        .putHeader("Content-Type", "text/plain");
    end(Buffer.buffer("the node has no memory for another request now; try again\n"));
  }

  void tick(long nanos, boolean outputHasAdvanced) {
    if (unsentWrites > 0) {
      boolean hasSent = stream.map(Http2Streams.Stream::hasSent).orElse(false);
      if (hasSent || (outputHasAdvanced && stream.map(Http2Streams.Stream::maySend).orElse(true))) {
        lease.onProgress();
      }
    }
    // Covers handlers that write to the response directly.
    publishState();
    finishIfComplete();
    long transferredBytes = receivedBytes + request.response().bytesWritten();
    lease.measureLag(nanos, transferredBytes - measuredBytes);
    measuredBytes = transferredBytes;
    if (lease.tick(nanos).isOverdue(port().settings())) {
      abort();
    }
  }

  private void finishIfComplete() {
    if (unsentWrites == 0 && request.response().ended() && request.isEnded()) {
      finish();
    }
  }

  /** Ends the request without a complete reply. */
  public void abort() {
    if (!finished) {
      finish();
      stream.ifPresentOrElse(each -> each.reset(unsentBytes), session.connection()::abort);
    }
  }

  void finish() {
    if (!finished) {
      finished = true;
      lease.close();
      session.remove(this);
      if (wide) {
        session.clients().removeWideStream();
      }
      whenFinished.forEach(Runnable::run);
    }
  }
}
