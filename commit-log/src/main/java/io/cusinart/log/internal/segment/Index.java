package io.cusinart.log.internal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The file of a segment that finds a batch: for each one its offset from the segment's base (4
 * bytes) and its position in the store (8), big-endian. It is only a hint, which the batch
 * confirms. Immutable.
 */
record Index(FileContent file, long entries) {

  static final int ENTRY_BYTES = 12;

  /** The start of a batch. */
  record Entry(long relativeOffset, long position) {

    static final Entry FIRST = new Entry(0, 0);

    ByteBuffer encode() {
      return ByteBuffer.allocate(ENTRY_BYTES).putInt((int) relativeOffset).putLong(position).flip();
    }
  }

  Entry get(long number) throws IOException {
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_BYTES);
    file.read(number * ENTRY_BYTES, entry);
    return new Entry(Integer.toUnsignedLong(entry.getInt(0)), entry.getLong(Integer.BYTES));
  }

  /**
   * Returns the number of the last entry that is not after an offset, by binary search. The last
   * entry of all is tried first, since most readers are at the end of their log.
   */
  long search(long relativeOffset) throws IOException {
    return findLast(entry -> entry.relativeOffset <= relativeOffset);
  }

  /** A test that holds for all entries up to some point, and for no later one. */
  @FunctionalInterface
  interface Condition {
    boolean holds(Entry entry) throws IOException;
  }

  /** Returns the number of the last entry that meets a condition; 0 if none does. */
  long findLast(Condition condition) throws IOException {
    long low = 1;
    long high = entries - 1;
    for (long probe = high; low <= high; probe = (low + high) >>> 1) {
      if (condition.holds(get(probe))) {
        low = probe + 1;
      } else {
        high = probe - 1;
      }
    }
    return low - 1;
  }

  /** Computes the content of an index from its store. */
  static byte[] rebuild(Store store, long base, long entries) throws IOException {
    ByteBuffer index = ByteBuffer.allocate(Math.toIntExact(entries * ENTRY_BYTES));
    for (Entry next = Entry.FIRST; index.hasRemaining(); ) {
      index.put(next.encode());
      RecordBatch batch = store.batchAt(next.position, base + next.relativeOffset);
      next = new Entry(batch.next() - base, next.position + batch.sizeBytes());
    }
    return index.array();
  }
}
