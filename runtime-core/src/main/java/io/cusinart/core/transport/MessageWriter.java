package io.cusinart.core.transport;

import io.netty.buffer.ByteBuf;

/**
 * Encodes outgoing messages. Called on event loops and by senders; thread-safe.
 *
 * @param <S> the type of the messages
 */
public interface MessageWriter<S> {

  /**
   * Returns the approximate encoded size in bytes, at least that of the user's bytes in the
   * message.
   */
  int weigh(S message);

  /** Writes the whole message. */
  void write(S message, ByteBuf target);

  /**
   * Returns whether this message must not overtake a large message that was sent before it. Other
   * small messages may.
   */
  boolean keepsOrder(S message);

  /**
   * Returns how long a message may wait for others, so that they share a frame; 0 if it must be
   * written as soon as possible.
   */
  default long lingerNanos(S message) {
    return 0;
  }
}
