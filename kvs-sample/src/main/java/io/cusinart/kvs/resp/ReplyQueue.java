package io.cusinart.kvs.resp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one client from their start until their replies have left, in order, and the
 * memory that they take. Used on one event loop only.
 */
final class ReplyQueue {
  private static final int MAX_PENDING = 1_024;
  private static final int MAX_PENDING_BYTES = 512 * 1_024;
  private static final int WRITE_BYTES = 64 * 1_024;

  /** Most client libraries send a whole pipeline before they read the first reply. */
  private static final int MAX_UNREAD_BYTES = 32 << 20;

  /** Values that have been read for requests whose replies cannot be written yet. */
  private static final int MAX_HELD_BYTES = 64 << 20;

  private record Started(String command, long startNanos, long bytes, PendingReply reply) {}

  private final Channel channel;
  private final RequestMetrics metrics;
  private final RequestMemory memory;
  private final ArrayDeque<Started> pending = new ArrayDeque<>();
  private long requestBytes;
  private long heldBytes;
  private long unreadBytes;
  private boolean closed;

  ReplyQueue(Channel channel, RequestMetrics metrics, RequestMemory memory) {
    this.channel = channel;
    this.metrics = metrics;
    this.memory = memory;
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Returns whether further replies may be made, although the client may not read at present. */
  boolean isWritable() {
    return !closed
        && (channel.isWritable() || (unreadBytes < MAX_UNREAD_BYTES && memory.isAmple()));
  }

  /** Returns whether another request may start. */
  boolean hasRoom() {
    return isWritable()
        && pending.size() < MAX_PENDING
        && requestBytes < (memory.isAmple() ? MAX_PENDING_BYTES : WRITE_BYTES);
  }

  void add(String command, RespRequest request, PendingReply reply) {
    long bytes = request.sizeBytes();
    requestBytes += bytes;
    var _ = memory.change(bytes);
    pending.add(new Started(command, System.nanoTime(), bytes, reply));
  }

  /**
   * Counts the reply of a step until it is written. Drops a large one of a read if memory is short.
   */
  void hold(ShardLanes.Step step) {
    if (closed) {
      return;
    }
    int bytes = step.replyBytes();
    boolean fits = memory.change(bytes) && heldBytes + bytes <= MAX_HELD_BYTES;
    if (fits || heldBytes + bytes < WRITE_BYTES || !step.batch.readOnly()) {
      heldBytes += bytes;
    } else {
      var _ = memory.change(-bytes);
      step.reply = null;
      step.failure =
          new CommandException(
              "ERR the replies exceed the server's memory for them; read fewer values at once");
    }
  }

  /** Writes the replies that are complete and have none before them that is not. */
  void writeReplies() {
    while (firstReply() != null) {
      ByteBuf buffer = channel.alloc().buffer();
      boolean closes = false;
      for (RespReply reply;
          !closes && buffer.readableBytes() < WRITE_BYTES && (reply = firstReply()) != null; ) {
        PendingReply written = removeFirst(reply);
        RespReply.write(reply, written.version, buffer);
        closes = written.closes;
      }
      send(buffer, closes);
    }
  }

  private @Nullable RespReply firstReply() {
    return pending.isEmpty() ? null : pending.getFirst().reply.reply();
  }

  private PendingReply removeFirst(RespReply reply) {
    Started first = pending.removeFirst();
    long replyBytes = first.reply.sizeBytes();
    requestBytes -= first.bytes;
    heldBytes -= replyBytes;
    var _ = memory.change(-first.bytes - replyBytes);
    metrics.record(first.command, reply, System.nanoTime() - first.startNanos);
    return first.reply;
  }

  private void send(ByteBuf buffer, boolean closes) {
    int bytes = buffer.readableBytes();
    unreadBytes += bytes;
    var sent = channel.writeAndFlush(buffer).addListener(_ -> unreadBytes -= bytes);
    if (closes) {
      var _ = sent.addListener(ChannelFutureListener.CLOSE);
    }
  }

  /** Releases the memory of a connection that has ended. */
  void close() {
    closed = true;
    pending.clear();
    var _ = memory.change(-requestBytes - heldBytes);
    requestBytes = 0;
    heldBytes = 0;
  }
}
