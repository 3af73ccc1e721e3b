package io.cusinart.childjvms.isolation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * The bytes of a {@link ChildLink}. Thread-safe, with one reader.
 *
 * <p>The socket does not block, so the interrupt of a task cannot close it, and each thread can
 * write its own frames. A thread of this class writes what the socket does not take at once. Its
 * queue holds at most a few frames for each thread that uses the link.
 */
final class ChildSocket extends InputStream {
  /** The JDK copies each read and write through a direct buffer of its size, which it keeps. */
  private static final int MAX_TRANSFER_BYTES = 64 * 1_024;

  private final SocketChannel channel;
  private final Selector readable;
  private final Selector writable;
  private final Queue<CompletableFuture<Void>> drainRequests = new ConcurrentLinkedQueue<>();
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("cusinart-child-link").factory());

  /** Completes when all frames so far are written. Guarded by this object. */
  private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

  ChildSocket(SocketChannel channel) throws IOException {
    this.channel = channel;
    this.readable = Selector.open();
    this.writable = Selector.open();
    channel.configureBlocking(false);
    channel.register(readable, SelectionKey.OP_READ);
    channel.register(writable, SelectionKey.OP_WRITE);
  }

  /**
   * Writes a frame without blocking. The result completes when the frame has left this process, or
   * was dropped by a broken socket.
   */
  synchronized CompletableFuture<Void> write(ByteBuffer frame) {
    try {
      if (!written.isDone() || !tryWrite(frame)) {
        written = CompletableFuture.runAsync(() -> writeRest(frame), writer);
      }
    } catch (IOException | RejectedExecutionException _) {
      // The reader gets the messages that have arrived, and then finds the socket broken too.
    }
    return written;
  }

  /** Returns false if the socket is full before the end of the frame. */
  private boolean tryWrite(ByteBuffer frame) throws IOException {
    while (frame.hasRemaining()) {
      int length = Math.min(frame.remaining(), MAX_TRANSFER_BYTES);
      int count = channel.write(frame.slice(frame.position(), length));
      if (count == 0) {
        return false;
      }
      frame.position(frame.position() + count);
    }
    return true;
  }

  private void writeRest(ByteBuffer frame) {
    try {
      while (!tryWrite(frame)) {
        await(writable);
      }
    } catch (IOException _) {
      // The reader reports the broken socket.
    }
  }

  /**
   * Completes when the reader has consumed all that the other end had written before this call, and
   * asks for more. Never completes if the socket is closed first.
   */
  CompletableFuture<Void> whenDrained() {
    var drained = new CompletableFuture<Void>();
    drainRequests.add(drained);
    readable.wakeup();
    return drained;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    ByteBuffer target = ByteBuffer.wrap(bytes, offset, Math.min(length, MAX_TRANSFER_BYTES));
    while (true) {
      // An empty socket answers only a request that was made before the read.
      boolean requested = !drainRequests.isEmpty();
      int count = channel.read(target);
      if (count != 0 || length == 0) {
        return count;
      } else if (requested) {
        drainRequests.remove().complete(null);
      } else {
        await(readable);
      }
    }
  }

  private static void await(Selector selector) throws IOException {
    // A task may interrupt any thread of its child, whose waits would then return at once.
    Thread.interrupted();
    try {
      selector.select(_ -> {});
    } catch (ClosedSelectorException closed) {
      throw new IOException("the link is closed", closed);
    }
  }

  boolean isOpen() {
    return channel.isOpen();
  }

  /** Closes the socket, which ends the waits of the reader and the writer. Idempotent. */
  @Override
  public void close() {
    writer.shutdown();
    try (readable;
        writable) {
      channel.close();
    } catch (IOException _) {
      // The descriptors are released in any case.
    }
  }
}
