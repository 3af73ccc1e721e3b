package io.cusinart.core.transport.resumption;

import java.time.Duration;

/**
 * One connection of a {@link ChannelSession}. Thread-safe; no method blocks or calls the session
 * before it returns.
 *
 * @param <S> the type of sent messages
 */
public interface SessionLink<S> {

  /** Returns whether a message of this size would be accepted now. */
  boolean accepts(int bytes);

  /** Sends an envelope. Returns false if the link is closed or full. */
  boolean send(Envelope<S> envelope);

  /** Runs a task after a delay, even if the link has closed by then. */
  void schedule(Duration delay, Runnable task);

  /** Tests if the link has closed. */
  boolean isClosed();

  /** Closes the link. Idempotent. */
  void close();
}
