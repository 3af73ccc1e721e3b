package io.cusinart.core.support.mailbox;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Sends messages over the current channel to one peer, and holds them in order while that channel
 * is closed or full. A message is passed to at most one channel. Thread-safe; it takes no lock
 * while it holds nothing.
 *
 * @param <M> the type of the messages
 */
public final class HoldingQueue<M> {

  /** The bytes that a queue may hold even if other queues have used up the shared limit. */
  private static final long RESERVED_BYTES = 256 * 1_024;

  /** The estimated memory of a message in addition to its weight. */
  private static final int OVERHEAD_BYTES = 128;

  /** A limit that several queues share. A single message may exceed it. Thread-safe. */
  public static final class SharedLimit {
    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();

    /** Creates a limit of which nothing is used. */
    public SharedLimit(long maxBytes) {
      this.maxBytes = maxBytes;
    }
  }

  private final ToIntFunction<M> weight;
  private final SharedLimit limit;
  private volatile Predicate<M> channel = _ -> false;
  private volatile boolean empty = true;

  // Guarded by this.
  private final Queue<M> held = new ArrayDeque<>();
  private long bytes;
  private boolean closed;

  /** Creates a queue without a channel. {@code weight} estimates a message's size in bytes. */
  public HoldingQueue(ToIntFunction<M> weight, SharedLimit limit) {
    this.weight = weight;
    this.limit = limit;
  }

  /** Replaces the channel, which returns false for a message that it does not accept now. */
  public synchronized void useChannel(Predicate<M> next) {
    if (!closed) {
      channel = next;
      sendHeld();
    }
  }

  /** Sends a message if none is held and the channel accepts it. Returns whether it was sent. */
  public boolean trySend(M message) {
    return empty && channel.test(message);
  }

  /** Sends or holds a message. Returns false if it was dropped because of the limit. */
  public boolean send(M message) {
    return trySend(message) || hold(message);
  }

  private synchronized boolean hold(M message) {
    sendHeld();
    if (closed || trySend(message)) {
      return true;
    }
    long size = sizeOf(message);
    long before = limit.bytes.getAndAdd(size);
    if (before > 0 && before + size > limit.maxBytes && bytes + size > RESERVED_BYTES) {
      limit.bytes.addAndGet(-size);
      return false;
    }
    bytes += size;
    empty = false;
    return held.add(message);
  }

  private long sizeOf(M message) {
    return (long) weight.applyAsInt(message) + OVERHEAD_BYTES;
  }

  /** Sends held messages until the channel rejects one. Must be called regularly. */
  public synchronized void sendHeld() {
    while (!held.isEmpty() && channel.test(held.element())) {
      release(sizeOf(held.remove()));
    }
    empty = held.isEmpty();
  }

  private void release(long size) {
    bytes -= size;
    limit.bytes.addAndGet(-size);
  }

  /** Tests if no message is held. */
  public boolean isEmpty() {
    return empty;
  }

  /** Drops the held messages and all later ones. */
  public synchronized void close() {
    closed = true;
    channel = _ -> false;
    held.clear();
    release(bytes);
    empty = true;
  }
}
