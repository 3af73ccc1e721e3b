package io.cusinart.log.internal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads the file of a segment that has its records: each batch after its length. Not thread-safe.
 */
final class Store {

  private final FileContent file;
  private final long length;
  private final int readAhead;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowStart;

  /**
   * Creates a reader.
   *
   * @param readAhead the least number of bytes that one read asks for
   */
  Store(FileContent file, long length, int readAhead) {
    this.file = file;
    this.length = length;
    this.readAhead = readAhead;
  }

  long length() {
    return length;
  }

  /** Returns the batch at a position, which must begin with this offset. */
  RecordBatch batchAt(long position, long base) throws IOException {
    RecordBatch batch = RecordBatch.decode(frameAt(position, RecordBatch.MAX_BYTES), position);
    if (batch.base() != base) {
      throw new DamagedStoreException(
          position, "begins with offset %s instead of %s".formatted(batch.base(), base));
    }
    return batch;
  }

  /** Returns the length at a position and that many further bytes, unchecked. */
  ByteBuffer frameAt(long position, int maxBytes) throws IOException {
    if (position < 0 || position > length - Long.BYTES) {
      throw new DamagedStoreException(position, "is cut off");
    }
    long size = bytesAt(position, Long.BYTES).getLong();
    if (size < 0 || size > maxBytes) {
      throw new DamagedStoreException(position, "has the impossible length " + size);
    }
    if (size > length - position - Long.BYTES) {
      throw new DamagedStoreException(position, "is cut off");
    }
    return bytesAt(position, Long.BYTES + (int) size);
  }

  private ByteBuffer bytesAt(long position, int count) throws IOException {
    if (position < windowStart || position + count > windowStart + window.capacity()) {
      var next = ByteBuffer.allocate((int) Math.min(Math.max(count, readAhead), length - position));
      file.read(position, next);
      window = next.clear();
      windowStart = position;
    }
    return window.slice((int) (position - windowStart), count);
  }
}
