package io.cusinart.core.storage;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/**
 * Reads entries of one log from the disk, in blocks, since consecutive entries are often beside
 * each other. Not thread-safe, but can be used while the logs are written.
 */
final class LogReader {

  private static final int MIN_BLOCK_BYTES = 4_096;
  private static final int MAX_BLOCK_BYTES = 256 * 1_024;

  private final Disk disk;
  private final LogIndex log;

  /** The part of a segment that was read last. */
  private ByteBuffer block = ByteBuffer.allocate(0);

  private long blockStart = LogIndex.MISSING;

  LogReader(Disk disk, LogIndex log) {
    this.disk = disk;
    this.log = log;
  }

  /**
   * Reads consecutive entries as long as they fit.
   *
   * @param to position after the last entry
   * @throws RuntimeFailure.Corrupt if an entry does not match its checksum
   */
  void read(long from, long to, EntryBatch batch) throws IOException {
    for (long position = from; position < to && !batch.isFull(); position++) {
      batch.add(read(position, Math.clamp(batch.bytesLeft(), MIN_BLOCK_BYTES, MAX_BLOCK_BYTES)));
    }
  }

  /**
   * Reads one entry. If its file was deleted in the meantime, the entry was copied to another one.
   *
   * @param blockBytes bytes that will probably be read from here on
   */
  byte[] read(long position, int blockBytes) throws IOException {
    long location = log.locationOf(position);
    while (true) {
      try {
        return read(position, location, blockBytes);
      } catch (NoSuchFileException deleted) {
        long moved = log.locationOf(position);
        if (moved == location) {
          throw deleted;
        }
        location = moved;
      }
    }
  }

  private byte[] read(long position, long location, int blockBytes) throws IOException {
    ByteBuffer record = bytesAt(location, LogRecord.OVERHEAD, blockBytes);
    long length =
        record.remaining() < LogRecord.OVERHEAD ? 0 : LogRecord.lengthAt(record, record.position());
    if (length < LogRecord.OVERHEAD || length > LogRecord.OVERHEAD + LogRecord.MAX_ENTRY_BYTES) {
      throw corrupt(position, location);
    }
    try {
      LogRecord found = LogRecord.decode(bytesAt(location, (int) length, blockBytes));
      if (found.isEntry(log.number(), position)) {
        return found.bytes();
      }
    } catch (CorruptJournalException _) {
      // Reported below.
    }
    throw corrupt(position, location);
  }

  private RuntimeFailure.Corrupt corrupt(long position, long location) {
    return new RuntimeFailure.Corrupt(
        "entry %d of log [%s] is corrupt, in %s at %d; check the disk, and restart the node: it then fetches the content of its logs from the others"
            .formatted(
                position,
                log.name(),
                Segment.nameOf(LogIndex.segmentOf(location)),
                LogIndex.positionOf(location)));
  }

  /** Returns a buffer that begins at a location, with {@code needed} bytes unless the file ends. */
  private ByteBuffer bytesAt(long location, int needed, int preferred) throws IOException {
    long offset = location - blockStart;
    if (offset < 0 || offset + needed > block.limit()) {
      block = ByteBuffer.allocate(Math.max(needed, preferred));
      disk.read(Segment.nameOf(LogIndex.segmentOf(location)), LogIndex.positionOf(location), block);
      block.flip();
      blockStart = location;
      offset = 0;
    }
    return block.duplicate().position((int) offset);
  }
}
