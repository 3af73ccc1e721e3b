package io.cusinart.core.transport;

import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/**
 * The result of a {@link StreamHandler} that takes the whole socket instead of a stream. The
 * connection ends without a frame, and the new owner sends the answer. After a successful answer,
 * the socket starts again as a new connection. It is never called as a listener.
 *
 * @param owner receives the socket on its event loop
 */
record SocketHandover(Consumer<RawSocket> owner) implements StreamListener {

  /** The answer to a request for a handover. The numbers are part of the protocol. */
  enum Outcome {
    /** The answering node is the other end of the new connection. */
    DIRECT(1),
    /** The answering node copies the bytes to and from another node; TLS starts again. */
    RELAYED(2),
    /** No process listens at the port of the wanted node. */
    REFUSED(3),
    /** The wanted node has not answered. */
    SILENT(4);

    final int number;

    Outcome(int number) {
      this.number = number;
    }

    boolean isConnected() {
      return this == DIRECT || this == RELAYED;
    }

    static Outcome read(ByteBuf body) {
      int number = body.isReadable() ? body.readUnsignedByte() : 0;
      for (Outcome each : values()) {
        if (each.number == number) {
          return each;
        }
      }
      throw new ProtocolFailure(
          "the answer %d, which this version does not know".formatted(number));
    }
  }

  /**
   * Reads the incarnation or token that a request names.
   *
   * @throws StreamRejectedException if the greeting is too short
   */
  static long argumentOf(ByteBuf greeting) {
    if (greeting.readableBytes() < Long.BYTES) {
      throw new StreamRejectedException(
          "the greeting has %d bytes instead of 8".formatted(greeting.readableBytes()));
    }
    return greeting.readLong();
  }

  @Override
  public void onFrame(FrameKind kind, ByteBuf body) {}

  @Override
  public void onWritable() {}

  @Override
  public void onClosed(CloseReason reason) {}
}
