package io.cusinart.core.storage;

import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * The durable state of one log: its range, and the location of each entry in eight bytes. Changed
 * by the thread that writes the logs; thread-safe for reading.
 *
 * <p>A location is the number of a segment and the position of the record in it. The locations are
 * in a circular array, so that entries can be removed at both ends.
 */
final class LogIndex {

  /** Location of an entry that was not found yet. No segment has the number 0. */
  static final long MISSING = 0;

  private static final int MIN_CAPACITY = 16;

  private final int number;
  private final String name;
  private long first;
  private int size;

  /** Its length is a power of 2. */
  private long[] locations = new long[MIN_CAPACITY];

  /** Index of the first entry in the array. */
  private int head;

  private volatile boolean needsTruncation;

  LogIndex(int number, String name, long first) {
    this.number = number;
    this.name = name;
    this.first = first;
  }

  static long location(int segment, int position) {
    return ((long) segment << Integer.SIZE) | position;
  }

  static int segmentOf(long location) {
    return (int) (location >>> Integer.SIZE);
  }

  static int positionOf(long location) {
    return (int) location;
  }

  int number() {
    return number;
  }

  String name() {
    return name;
  }

  synchronized long first() {
    return first;
  }

  synchronized long next() {
    return first + size;
  }

  /** Returns whether many entries of this log keep the oldest segment from being deleted. */
  boolean needsTruncation() {
    return needsTruncation;
  }

  void setNeedsTruncation(boolean needed) {
    needsTruncation = needed;
  }

  /** Returns where the entry at this position is; {@link #MISSING} if there is none. */
  synchronized long locationOf(long position) {
    return position < first || position >= next() ? MISSING : locations[slot(position)];
  }

  /** Returns the positions of the entries that are in a segment. */
  synchronized long[] positionsIn(int segment) {
    return LongStream.range(first, next())
        .filter(position -> segmentOf(locations[slot(position)]) == segment)
        .toArray();
  }

  private int slot(long position) {
    return (head + (int) (position - first)) & (locations.length - 1);
  }

  synchronized void append(long location) {
    if (size == locations.length) {
      resize(2 * size);
    }
    size++;
    locations[slot(next() - 1)] = location;
  }

  /** Changes the location of an entry and returns the previous one. */
  synchronized long move(long position, long location) {
    int slot = slot(position);
    long previous = locations[slot];
    locations[slot] = location;
    return previous;
  }

  /**
   * Removes the entries from this position on.
   *
   * @param removed receives their locations
   */
  synchronized void truncateFrom(long position, LongConsumer removed) {
    for (long each = position; each < next(); each++) {
      removed.accept(locations[slot(each)]);
    }
    size = (int) (position - first);
    shrink();
  }

  /**
   * Removes the entries before this position, at which the log then begins.
   *
   * @param removed receives their locations
   */
  synchronized void truncateBefore(long position, LongConsumer removed) {
    int count = (int) Math.min(position - first, size);
    for (long each = first; each < first + count; each++) {
      removed.accept(locations[slot(each)]);
    }
    head = (head + count) & (locations.length - 1);
    size -= count;
    first = position;
    shrink();
  }

  private void shrink() {
    if (locations.length > MIN_CAPACITY && size < locations.length / 4) {
      resize(Math.max(MIN_CAPACITY, 2 * Integer.highestOneBit(Math.max(1, size))));
    }
  }

  private void resize(int capacity) {
    long[] resized = new long[capacity];
    for (int i = 0; i < size; i++) {
      resized[i] = locations[slot(first + i)];
    }
    locations = resized;
    head = 0;
  }
}
