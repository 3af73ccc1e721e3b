package io.cusinart.core.transport.resumption;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Identifies a session in the greeting of its channels. Immutable.
 *
 * @param initiator the incarnation that opens the channels
 * @param number is higher for each later session of the initiator
 */
public record SessionId(long initiator, long number) {

  /** Precedes an id. It never occurs in UTF-8, so it is not the start of a text. */
  private static final byte MARKER = (byte) 0xFF;

  private static final int BYTES = 1 + 2 * Long.BYTES;

  /** Returns the encoded id. */
  public byte[] toBytes() {
    return ByteBuffer.allocate(BYTES).put(MARKER).putLong(initiator).putLong(number).array();
  }

  /** Reads an id if one follows. */
  public static Optional<SessionId> read(ByteBuf greeting) {
    return greeting.readableBytes() >= BYTES && greeting.getByte(greeting.readerIndex()) == MARKER
        ? Optional.of(new SessionId(greeting.skipBytes(1).readLong(), greeting.readLong()))
        : Optional.empty();
  }
}
