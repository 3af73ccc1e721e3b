package io.cusinart.core.transport.artery;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLException;

/**
 * Checks the lengths of inbound frames before Artery reads them, because Artery allocates a buffer
 * of any length that a frame announces (apache/pekko#3492). Pekko 1.7.1 has its own limit, but an
 * embedded node may run on 1.7.0. Not thread-safe.
 */
final class ArteryFrameGuard {

  /** Size of the header of a connection: a magic number and the number of the stream. */
  private static final int HEADER_BYTES = 5;

  private final int maxBytes;
  private long skipBytes = HEADER_BYTES;
  private int lengthBytes;
  private int length;

  /** Creates a guard that accepts frames of at most {@code maxBytes} bytes. */
  ArteryFrameGuard(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Checks the next bytes of the connection.
   *
   * @throws SSLException if a frame is too long; the guard must not be used afterwards
   */
  void read(ByteBuffer bytes) throws SSLException {
    while (bytes.hasRemaining()) {
      if (skipBytes > 0) {
        int passed = (int) Math.min(skipBytes, bytes.remaining());
        bytes.position(bytes.position() + passed);
        skipBytes -= passed;
      } else {
        readLength(bytes.get());
      }
    }
  }

  private void readLength(byte next) throws SSLException {
    length |= (next & 0xFF) << (Byte.SIZE * lengthBytes);
    lengthBytes++;
    if (lengthBytes < Integer.BYTES) {
      return;
    }
    if (length < 0 || length > maxBytes) {
      throw new SSLException(
          "a frame of %d bytes; %d are allowed"
              .formatted(Integer.toUnsignedLong(length), maxBytes));
    }
    skipBytes = length;
    length = 0;
    lengthBytes = 0;
  }
}
