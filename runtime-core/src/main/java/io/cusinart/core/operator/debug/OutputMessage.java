package io.cusinart.core.operator.debug;

import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.util.List;

/**
 * Lines that tasks have printed on one worker. The reply is an empty message. Immutable.
 *
 * @param dropped number of lines that were left out since the previous message
 * @param undelivered number of those that were within the rate limit, but could not be sent
 */
record OutputMessage(List<Line> lines, long dropped, long undelivered) {
  static final OutputMessage EMPTY = new OutputMessage(List.of(), 0, 0);
  static final PeerProtocol<OutputMessage, OutputMessage> PROTOCOL =
      PeerProtocol.of(
          "cusinart-output",
          RecordCodec.<OutputMessage>of(OutputMessage.class).withoutRoundTripCheck(),
          RecordCodec.<OutputMessage>of(OutputMessage.class).withoutRoundTripCheck());

  /** A line of standard output, or of standard error. */
  record Line(boolean error, String text) {}

  /** Returns a message without lines, with the sums of both messages' counts. */
  OutputMessage plusDropped(OutputMessage other) {
    return new OutputMessage(List.of(), dropped + other.dropped, undelivered + other.undelivered);
  }
}
