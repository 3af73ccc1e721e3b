package io.cusinart.core.actors;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.text.HttpLines;
import io.cusinart.core.support.text.TextDecoder;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link LineConnection} whose output is written by a virtual thread while there is some. */
final class LineSocket implements LineConnection {

  private static final Logger LOG = LoggerFactory.getLogger(LineSocket.class);
  private static final int MAX_LINE_BYTES = 64 << 10;
  private static final int MAX_BACKLOG = 4 << 20;

  /** The backlog from which no input is read, so that a client's own requests cannot overrun it. */
  private static final int PAUSING_BACKLOG = MAX_BACKLOG / 4;

  /** The cost of a queued line beyond its characters. */
  private static final int LINE_OVERHEAD = 16;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  private final Socket socket;
  private final Scheduler scheduler;
  private final Semaphore lingering;
  private final SocketInput input;
  private final InputStream in;
  private final OutputStream out;
  private final AtomicBoolean hasLine = new AtomicBoolean();
  private volatile boolean closed;

  // The following fields are guarded by this object's monitor.
  private final Queue<String> queue = new ArrayDeque<>();
  private CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);
  private long backlog;

  /**
   * Starts to read a socket.
   *
   * @param lingering limits the closed connections that wait for their clients to disconnect
   */
  LineSocket(Socket socket, Scheduler scheduler, Semaphore lingering) throws IOException {
    this.socket = socket;
    this.scheduler = scheduler;
    this.lingering = lingering;
    this.input = new SocketInput(socket.getInputStream());
    this.in = new BufferedInputStream(input);
    this.out = new BufferedOutputStream(socket.getOutputStream());
    socket.setTcpNoDelay(true);
    socket.setKeepAlive(true);
    scheduler.execute(input::transfer);
  }

  @Override
  public @Nullable String readLine() {
    while (true) {
      var _ = Stages.join(whenCaughtUp());
      try {
        byte[] line = readBytes();
        if (line == null || closed) {
          return null;
        }
        boolean endsWithReturn = line.length > 0 && line[line.length - 1] == '\r';
        if (line.length - (endsWithReturn ? 1 : 0) <= MAX_LINE_BYTES) {
          return unlessHttp(decode(line));
        }
        send("ERROR a line of more than %s bytes was ignored; split it".formatted(MAX_LINE_BYTES));
      } catch (RuntimeFailure.Invalid _) {
        send("ERROR a line that is not UTF-8 was ignored; convert it, for example with iconv");
      } catch (IOException _) {
        return null;
      }
    }
  }

  private @Nullable String unlessHttp(String line) {
    if (!hasLine.getAndSet(true) && HttpLines.isRequest(line)) {
      send("ERROR this port is not for HTTP");
      close();
      return null;
    }
    return line;
  }

  private synchronized CompletionStage<Boolean> whenCaughtUp() {
    return backlog > PAUSING_BACKLOG ? written : CompletableFuture.completedFuture(true);
  }

  /** Reads a line, and keeps at most a carriage return and one byte more than the limit. */
  private byte @Nullable [] readBytes() throws IOException {
    var line = new ByteArrayOutputStream();
    int next = in.read();
    for (; next >= 0 && next != '\n'; next = in.read()) {
      if (line.size() <= MAX_LINE_BYTES + 1) {
        line.write(next);
      }
    }
    return next < 0 && line.size() == 0 ? null : line.toByteArray();
  }

  /** Decodes a line without a byte order mark and a carriage return. */
  private static String decode(byte[] line) {
    String text = TextDecoder.decode("the line", line, UTF_8);
    return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
  }

  @Override
  public synchronized void send(String line) {
    if (closed) {
      return;
    }
    if (backlog > MAX_BACKLOG) {
      LOG.info(
          "The client [{}] reads too slowly, and is disconnected", socket.getRemoteSocketAddress());
      disconnect();
      return;
    }
    backlog += line.length() + LINE_OVERHEAD;
    queue.add(line);
    if (written.isDone()) {
      written = new CompletableFuture<>();
      scheduler.execute(this::writeQueued);
    }
  }

  private void writeQueued() {
    do {
      try {
        for (String line = poll(); line != null; line = poll()) {
          out.write(line.getBytes(UTF_8));
          out.write('\n');
        }
        out.flush();
      } catch (IOException _) {
        // The client has gone, but the lines that it has sent can still be read.
        discardQueued();
      }
    } while (!finishWriting());
  }

  private synchronized @Nullable String poll() {
    String line = queue.poll();
    backlog -= line == null ? 0 : line.length() + LINE_OVERHEAD;
    return line;
  }

  private synchronized void discardQueued() {
    queue.clear();
    backlog = 0;
  }

  private synchronized boolean finishWriting() {
    return queue.isEmpty() && written.complete(true);
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    input.close();
    // The deadline is not a timer of the node, because it must also pass after the node is closed.
    var _ =
        written
            .thenCompose(_ -> linger())
            .completeOnTimeout(false, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .thenRun(this::disconnect);
  }

  /** Ends the output. The stage completes when the client has disconnected too. */
  private CompletionStage<Boolean> linger() {
    if (!lingering.tryAcquire()) {
      return CompletableFuture.completedStage(false);
    }
    try {
      socket.shutdownOutput();
    } catch (IOException _) {
      // The connection is already broken, which also ends the input.
    }
    return input.whenEnded().whenComplete((_, _) -> lingering.release());
  }

  private void disconnect() {
    closed = true;
    input.close();
    try {
      socket.close();
    } catch (IOException failed) {
      LOG.debug("The socket of a client cannot be closed", failed);
    }
  }
}
