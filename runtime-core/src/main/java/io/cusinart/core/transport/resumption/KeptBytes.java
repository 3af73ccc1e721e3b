package io.cusinart.core.transport.resumption;

import java.util.concurrent.atomic.AtomicLong;

/** The limit of the unacknowledged messages that several sessions keep together. Thread-safe. */
public final class KeptBytes {

  /** The bytes that each session may keep in any case, and without contending with others. */
  private static final long RESERVED_BYTES = 256 * 1_024;

  private static final int HEAP_FRACTION = 8;

  private final long maxBytes;
  private final AtomicLong used = new AtomicLong();

  /** Creates a limit of which nothing is used. */
  public KeptBytes(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Creates a limit of an eighth of the heap, or of one message of this size if that is more. */
  public static KeptBytes forMessagesOf(long maxMessageBytes) {
    return new KeptBytes(
        Math.max(maxMessageBytes, Runtime.getRuntime().maxMemory() / HEAP_FRACTION));
  }

  /** Returns the limit. */
  public long maxBytes() {
    return maxBytes;
  }

  /** Changes the bytes of one session. Returns false if they may not grow that much. */
  boolean resize(long before, long after) {
    long change = Math.max(after, RESERVED_BYTES) - Math.max(before, RESERVED_BYTES);
    if (change != 0 && used.addAndGet(change) > maxBytes && change > 0) {
      used.addAndGet(-change);
      return false;
    }
    return true;
  }
}
