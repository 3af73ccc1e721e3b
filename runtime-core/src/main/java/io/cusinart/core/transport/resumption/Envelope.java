package io.cusinart.core.transport.resumption;

import org.jspecify.annotations.Nullable;

/**
 * A message of a {@link ChannelSession} with its number, or an acknowledgement. Immutable.
 *
 * @param <M> the type of the messages
 */
public sealed interface Envelope<M> {

  /**
   * A message.
   *
   * @param number counts from 1; 0 if the message is never sent again
   * @param bytes the estimated size
   * @param message null if only newer versions know its kind
   */
  record Data<M>(long number, int bytes, @Nullable M message) implements Envelope<M> {}

  /**
   * A cumulative acknowledgement.
   *
   * @param received its sender has all messages of the peer up to this number
   * @param abandoned its sender will not repeat its own messages up to this number
   */
  record Ack<M>(long received, long abandoned) implements Envelope<M> {}
}
