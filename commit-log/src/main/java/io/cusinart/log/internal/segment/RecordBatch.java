package io.cusinart.log.internal.segment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Consecutive records in a store. Immutable.
 *
 * <p>The encoding is the number of bytes that follow (8), the CRC-32C of all other bytes (4), the
 * version (1), the base offset (8), the number of records (4), the append time (8), all big-endian,
 * and then the records: each as protobuf field 3, without its offset.
 */
public record RecordBatch(long base, int count, long appendMillis, ByteBuffer records) {

  static final int HEADER_BYTES = 33;

  /** More than the largest record with its header. A longer batch is damaged. */
  static final int MAX_BYTES = 2 << 20;

  private static final byte VERSION = 1;
  private static final int CHECKED_FROM = Long.BYTES + Integer.BYTES;

  /** Returns the offset after the last record. */
  long next() {
    return base + count;
  }

  int sizeBytes() {
    return HEADER_BYTES + records.remaining();
  }

  ByteBuffer header() {
    ByteBuffer header =
        ByteBuffer.allocate(HEADER_BYTES)
            .putLong(sizeBytes() - Long.BYTES)
            .putInt(0)
            .put(VERSION)
            .putLong(base)
            .putInt(count)
            .putLong(appendMillis)
            .flip();
    return header.putInt(Long.BYTES, checksum(header, records));
  }

  private static int checksum(ByteBuffer header, ByteBuffer records) {
    var checksum = new CRC32C();
    checksum.update(header.slice(0, Long.BYTES));
    checksum.update(header.slice(CHECKED_FROM, HEADER_BYTES - CHECKED_FROM));
    checksum.update(records.duplicate());
    return (int) checksum.getValue();
  }

  /** Decodes the bytes of one batch, without copying its records. */
  static RecordBatch decode(ByteBuffer bytes, long position) throws DamagedStoreException {
    if (bytes.remaining() < HEADER_BYTES) {
      throw new DamagedStoreException(position, "is shorter than a header");
    }
    ByteBuffer records = bytes.slice(HEADER_BYTES, bytes.remaining() - HEADER_BYTES);
    if (bytes.getInt(Long.BYTES) != checksum(bytes, records)) {
      throw new DamagedStoreException(position, "does not match its checksum");
    }
    ByteBuffer fields = bytes.duplicate().position(CHECKED_FROM);
    byte version = fields.get();
    if (version != VERSION) {
      throw new DamagedStoreException(
          position, "has version %s, but this release reads %s".formatted(version, VERSION));
    }
    return new RecordBatch(fields.getLong(), fields.getInt(), fields.getLong(), records);
  }
}
