package io.cusinart.core.actors;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The input of a socket, which can end for its reader while the socket is still read. Closing a
 * socket with unread input would reset the connection, and the client would lose the output that it
 * has not received yet (RFC 9112, section 9.6). Thread-safe.
 */
final class SocketInput extends InputStream {

  private static final int BUFFER_BYTES = 8 << 10;

  private final InputStream source;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /** Filled by {@link #transfer} while the reader has nothing left to take from it. */
  private final byte[] buffer = new byte[BUFFER_BYTES];

  // The following fields are guarded by this object's monitor.
  private int position;
  private int limit;
  private boolean closed;
  private boolean failed;
  private boolean exhausted;

  SocketInput(InputStream source) {
    this.source = source;
  }

  /** Reads the socket until its input ends or it is closed. Blocks, so it needs its own thread. */
  void transfer() {
    boolean complete = false;
    try {
      for (int count = source.read(buffer); count >= 0; count = source.read(buffer)) {
        handOver(count);
      }
      complete = true;
    } catch (IOException | InterruptedException _) {
      // The reader gets a failure, so that it does not take a part of a line for the last one.
    } finally {
      end(complete);
      ended.complete(true);
    }
  }

  private synchronized void handOver(int count) throws InterruptedException {
    position = 0;
    limit = count;
    notifyAll();
    while (position < limit && !closed) {
      wait();
    }
  }

  private synchronized void end(boolean complete) {
    exhausted = true;
    failed = !complete;
    notifyAll();
  }

  /** Completes when the client has sent all its input, or the connection is broken or closed. */
  CompletionStage<Boolean> whenEnded() {
    return ended;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public synchronized int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    try {
      while (position == limit && !closed && !exhausted) {
        wait();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the reading thread was interrupted");
    }
    if (failed) {
      throw new IOException("the connection is broken");
    }
    if (closed || exhausted) {
      return -1;
    }
    int count = Math.min(length, limit - position);
    System.arraycopy(buffer, position, target, offset, count);
    position += count;
    notifyAll();
    return count;
  }

  /** Ends the input for the reader, and discards whatever the client still sends. */
  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
  }
}
