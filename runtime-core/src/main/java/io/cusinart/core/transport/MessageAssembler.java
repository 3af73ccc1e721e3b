package io.cusinart.core.transport;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Assembles a large message from its parts. Not thread-safe.
 *
 * <p>Memory grows with the bytes received, not with the announced length.
 */
final class MessageAssembler {

  /**
   * The whole message is allocated once this fraction of it has arrived. Growing the buffer then
   * copies at most a sixteenth of the message.
   */
  private static final int TRUSTED_FRACTION = 32;

  private final int length;
  private byte[] bytes;
  private int filled;

  /** Creates an assembler for a message of this length, which the caller has checked. */
  MessageAssembler(int length) {
    this.length = length;
    this.bytes = new byte[0];
  }

  /**
   * Appends the next part and returns whether the message is complete.
   *
   * @throws ProtocolFailure if the part is empty or longer than the rest of the message
   */
  boolean add(ByteBuf part) {
    int added = part.readableBytes();
    if (added > length - filled || (added == 0 && length > 0)) {
      throw new ProtocolFailure(
          "a part of %d bytes where %d are missing".formatted(added, length - filled));
    }
    if (filled + added > bytes.length) {
      bytes = Arrays.copyOf(bytes, capacityFor(filled + added));
    }
    part.readBytes(bytes, filled, added);
    filled += added;
    return filled == length;
  }

  private int capacityFor(int received) {
    boolean trusted = (long) received * TRUSTED_FRACTION >= length;
    return trusted ? length : Math.max(received, 2 * bytes.length);
  }

  /** Returns the size of the buffer in bytes. */
  int capacity() {
    return bytes.length;
  }

  /** Returns a reader of the complete message. */
  ProtobufReader toReader() {
    return ProtobufReader.ofOwned(bytes, length);
  }
}
