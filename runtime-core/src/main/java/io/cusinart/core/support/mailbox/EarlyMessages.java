package io.cusinart.core.support.mailbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The one-way messages that wait for the first connection to a peer. They are always a prefix of
 * those that were sent: after one is dropped, so are all later ones. Not thread-safe.
 *
 * @param <T> the type of the messages
 */
public final class EarlyMessages<T> {

  /** Covers a peer that is already a member, but still starts its services. */
  private static final Duration MAX_AGE = Duration.ofSeconds(10);

  private final long maxBytes;
  private List<T> messages = new ArrayList<>();
  private long bytes;
  private long firstNanos;
  private boolean ended;

  /** Creates an empty queue with this limit. */
  public EarlyMessages(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Keeps a message if there is room. The first is always kept. */
  public void offer(T message, int size, long nowNanos) {
    bytes += Math.max(1, size);
    if (messages.isEmpty()) {
      firstNanos = nowNanos;
    } else if (bytes > maxBytes) {
      ended = true;
    }
    if (!ended) {
      messages.add(message);
    }
  }

  /** Drops the messages if the first has waited too long. */
  public void expire(long nowNanos) {
    if (!messages.isEmpty() && nowNanos - firstNanos > MAX_AGE.toNanos()) {
      var _ = takeAll();
    }
  }

  /** Removes all messages, and keeps no further ones. */
  public List<T> takeAll() {
    List<T> taken = messages;
    messages = new ArrayList<>();
    ended = true;
    return taken;
  }
}
