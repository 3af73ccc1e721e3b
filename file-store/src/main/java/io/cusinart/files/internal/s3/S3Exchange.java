package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.http.internal.ClientExchange;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.buffer.BufferInternal;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * One request and its reply as blocking calls, with back-pressure in both directions. Created on
 * the event loop, and then used by one thread.
 */
final class S3Exchange implements AutoCloseable {

  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(30);

  /** The lease's stall timeout ends the wait for a write; this is only a safeguard. */
  private static final Duration WRITE_TIMEOUT = Duration.ofDays(1);

  /** The share of the budget in use up to which a download reads its next block ahead. */
  private static final double LIGHT_LOAD = 0.125;

  /** The share of the budget in use from which a new transfer uses blocks of one frame. */
  private static final double HEAVY_LOAD = 0.25;

  private static final int LONG_DOWNLOAD_BYTES = 1 << 20;
  private static final int SMALL_OBJECT_BYTES = 16 << 10;
  private static final int MAX_DOCUMENT_BYTES = 4 << 20;
  private static final byte[] END = {};

  private final ClientExchange exchange;
  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final ClientWait wait;
  private final BodyQueue body;
  private final int blocksPerDownload;
  private volatile boolean gone;
  private boolean reading;
  private boolean begun;
  private int blockBytes;
  private long reservedBytes;
  private CompletableFuture<Boolean> lastWrite = CompletableFuture.completedFuture(true);

  /**
   * Takes over a request that has just arrived.
   *
   * @param blocksPerDownload the most blocks that a download holds while it waits for its client
   */
  S3Exchange(ClientExchange exchange, RequestThreads threads, int blocksPerDownload) {
    this.exchange = exchange;
    this.request = exchange.request();
    this.response = request.response();
    this.wait = new ClientWait(threads);
    this.body = new BodyQueue(exchange, wait::signal);
    this.blocksPerDownload = blocksPerDownload;
    exchange.whenFinished(() -> {
      gone = true;
      wait.signal();
    });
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

  /**
   * Refuses a request of HTTP/1 that states neither a length nor chunks. The protocol gives it an
   * empty body, whatever its sender has written after the head.
   */
  void requireFramedBody() {
    if (request.version() != HttpVersion.HTTP_2
        && !request.headers().contains("content-length")
        && !isChunked()) {
      throw new S3Exception(
          411,
          "MissingContentLength",
          "an upload needs the header Content-Length, also if it is empty; nothing was stored");
    }
  }

  private boolean isChunked() {
    return request.headers().getAll("transfer-encoding").stream()
        .flatMap(each -> Arrays.stream(each.split(",", -1)))
        .anyMatch(each -> each.strip().equalsIgnoreCase("chunked"));
  }

  /** Returns the size of this transfer's blocks, which the first call chooses by the load. */
  int blockBytes() {
    if (blockBytes == 0) {
      boolean heavy = exchange.port().load() >= HEAVY_LOAD;
      blockBytes = heavy ? ChunkStore.FRAME_BYTES : ChunkStore.BLOCK_BYTES;
    }
    return blockBytes;
  }

  /** Returns the next bytes of the body; none at its end. */
  byte[] read() {
    if (!reading) {
      long length = declaredLength();
      reserve(memoryOfBody(length), length);
      reading = true;
      body.start(expectsContinue());
    }
    Duration timeout = exchange.port().settings().stallTimeout();
    if (!wait.until(() -> gone || body.isReady(), timeout)) {
      throw new S3Exception(
          400,
          "RequestTimeout",
          "the body has stalled for %s s; nothing was stored".formatted(timeout.toSeconds()));
    } else if (!body.isReady()) {
      throw S3Exception.incomplete("the connection was closed");
    }
    return Objects.requireNonNullElse(body.poll(), END);
  }

  private long declaredLength() {
    String declared = Objects.requireNonNullElse(request.getHeader("content-length"), "");
    return declared.matches("[0-9]{1,18}") ? Long.parseLong(declared) : Long.MAX_VALUE;
  }

  /** The body of a POST is a document, which is collected whole; an object is stored in blocks. */
  private long memoryOfBody(long length) {
    return switch (method()) {
      case "POST" -> 2 * Math.min(length, MAX_DOCUMENT_BYTES);
      case "PUT" -> length <= SMALL_OBJECT_BYTES ? length : blockBytes();
      default -> 0;
    };
  }

  /** Waits for the memory of a transfer. One of at most a block does not queue behind others. */
  private void reserve(long bytes, long length) {
    if ((bytes > 0 && length > ChunkStore.BLOCK_BYTES) || !exchange.lease().tryAdd(bytes)) {
      CompletableFuture<Boolean> granted = exchange.lease().acquire(bytes, MEMORY_TIMEOUT);
      if (!await(granted)) {
        throw noMemory();
      }
    }
    reservedBytes += bytes;
  }

  private S3Exception noMemory() {
    return new S3Exception(
        503,
        "SlowDown",
        "requests and replies take %s MiB, the limit of this node; try again"
            .formatted(exchange.port().limitBytes() >> 20));
  }

  /** Returns the result; false if the client has gone. */
  private boolean await(CompletableFuture<Boolean> result) {
    var _ = result.thenRun(wait::signal);
    return wait.until(() -> gone || result.isDone(), WRITE_TIMEOUT) && result.getNow(false);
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
    byte[] content = document.finish();
    // A listing can be asked for again, whereas the reply to a change must be sent.
    if (method().equals("GET")) {
      if (!exchange.lease().tryAdd(content.length)) {
        throw noMemory();
      }
      reservedBytes += content.length;
    }
    header("Content-Type", "application/xml").end(200, content);
  }

  /** Begins a reply whose body follows in {@link #write}. Waits for the memory of its blocks. */
  void begin(int status, long length) {
    if (!method().equals("HEAD")) {
      boolean small = blockBytes() < ChunkStore.BLOCK_BYTES;
      reserve(Math.min(length, (small ? 1L : blocksPerDownload) * blockBytes()), length);
      // In HTTP/2, the other streams of the connection would be slowed too.
      if (small && length > LONG_DOWNLOAD_BYTES && request.version() != HttpVersion.HTTP_2) {
        exchange.execute(exchange::limitSendBuffer);
      }
    }
    response.setStatusCode(status);
    header("Content-Length", length);
  }

  /**
   * Sends a block, and waits until it has left. While memory is plentiful it waits only for the
   * block before, and counts this one in addition to the reservation.
   */
  void write(byte[] block) {
    boolean ahead = exchange.port().load() < LIGHT_LOAD;
    CompletableFuture<Boolean> previous = lastWrite;
    var written = new CompletableFuture<Boolean>();
    lastWrite = written;
    begun = true;
    exchange.execute(() -> {
      var _ =
          exchange
              .send(ahead ? block.length : 0, () -> response.write(wrap(block)))
              .onComplete(result -> written.complete(result.succeeded()));
    });
    if (!await(ahead ? previous : written)) {
      throw S3Exception.incomplete("the client does not read the reply");
    }
  }

  /** Ends the body. Does not wait: the block counts against the budget until it has left. */
  void end(byte[] lastBlock) {
    begun = true;
    long reserved = reservedBytes;
    exchange.execute(() -> {
      exchange.end(wrap(lastBlock));
      var _ = exchange.lease().add(-reserved);
    });
  }

  private void end(int status, byte[] content) {
    response.setStatusCode(status);
    end(content);
  }

  /** Avoids the copy that {@code Buffer.buffer} makes. */
  private static Buffer wrap(byte[] block) {
    return BufferInternal.buffer(Unpooled.wrappedBuffer(block));
  }

  /** Sends an error, or resets the connection if the reply has begun. Does not block. */
  void fail(S3Exception error) {
    if (begun || gone) {
      exchange.execute(exchange::abort);
      return;
    }
    response.headers().clear();
    header("Content-Type", "application/xml");
    if (bodyIsWithheld()) {
      header("Connection", "close");
    }
    end(error.status, method().equals("HEAD") ? END : documentOf(error));
  }

  /** Clients must be able to parse the error, whatever the key that it names. */
  private static byte[] documentOf(S3Exception error) {
    String message =
        String.valueOf(error.getMessage()).replaceAll("[\\p{Cntrl}\\uFFFE\\uFFFF]", "?");
    return new XmlDocument("Error").add("Code", error.code).add("Message", message).finish();
  }

  /** Tests if the client may never send the body that it has announced. */
  private boolean bodyIsWithheld() {
    return !reading && expectsContinue() && request.version() != HttpVersion.HTTP_2;
  }

  /** Returns the thread to the pool. */
  @Override
  public void close() {
    wait.close();
  }
}
