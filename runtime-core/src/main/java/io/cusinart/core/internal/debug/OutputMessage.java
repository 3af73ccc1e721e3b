package io.cusinart.core.internal.debug;

import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.util.List;

/**
 * Lines that tasks have printed on one worker. The reply is an empty message. Immutable.
 *
 * @param dropped number of lines that were left out since the previous message
 */
record OutputMessage(List<Line> lines, long dropped) {
  static final OutputMessage EMPTY = new OutputMessage(List.of(), 0);
  static final PeerProtocol<OutputMessage, OutputMessage> PROTOCOL =
      PeerProtocol.of(
          "cusinart-output",
          RecordCodec.of(OutputMessage.class),
          RecordCodec.of(OutputMessage.class));

  /** A line of standard output, or of standard error. */
  record Line(boolean error, String text) {}
}
