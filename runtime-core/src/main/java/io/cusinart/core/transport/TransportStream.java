package io.cusinart.core.transport;

import io.cusinart.core.transport.security.PeerIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional stream of frames to a peer, with exclusive use of its connection. Thread-safe,
 * except {@link #write} and {@link #flush}, which belong to the event loop.
 */
public final class TransportStream {

  private final Connection connection;

  TransportStream(Connection connection) {
    this.connection = connection;
  }

  /** Runs the task on the stream's event loop. Returns false if the event loop has ended. */
  boolean execute(Runnable task) {
    return connection.execute(task);
  }

  /** Runs the task on the event loop after a delay. Returns null if the event loop has ended. */
  @Nullable Future<?> schedule(Duration delay, Runnable task) {
    return connection.schedule(delay, task);
  }

  ByteBufAllocator allocator() {
    return connection.channel().alloc();
  }

  /** Returns {@code wanted} if both nodes support it, otherwise a compression that both support. */
  CompressionStrategy compression(CompressionStrategy wanted) {
    return CompressionNotice.choose(connection.channel(), wanted);
  }

  /**
   * Returns whether the peer keeps up with reading. If this returns false, {@link
   * StreamListener#onWritable} is called as soon as it does.
   */
  boolean writable() {
    return connection.channel().isWritable();
  }

  /** Writes a whole frame and releases it; dropped if the stream has ended. */
  void write(ByteBuf frame) {
    if (connection.carries(this)) {
      connection.write(frame);
    } else {
      frame.release();
    }
  }

  /**
   * Writes a whole frame on the calling thread and releases it. Returns false, and leaves the frame
   * to the caller, if the event loop has to write it.
   */
  boolean writeNow(ByteBuf frame) {
    return connection.writeNow(this, frame);
  }

  /** Flushes the written frames to the socket. */
  void flush() {
    connection.channel().flush();
  }

  /** Ends the stream and returns its connection to the pool. Idempotent. */
  public void close() {
    connection.endStream(this);
  }

  /** Closes the connection because of this error, unless the stream has already ended. */
  void fail(Throwable why) {
    var _ =
        execute(() -> {
          if (connection.carries(this)) {
            connection.channel().pipeline().fireExceptionCaught(why);
          }
        });
  }

  /** Returns the peer's address. */
  public String peer() {
    return connection.peer();
  }

  /** Returns the peer's identity by its certificate; empty without TLS. */
  public Optional<PeerIdentity> peerIdentity() {
    return connection.identity();
  }
}
