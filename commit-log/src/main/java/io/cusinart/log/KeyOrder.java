package io.cusinart.log;

import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The records that need an output, and which of them may start. In key order, that is the first of
 * each key that has none running. The records without a key share the empty one. Not thread-safe.
 */
final class KeyOrder {

  /** The records of one key that need an output, including the one that runs. */
  private static final class Lane {
    final PriorityQueue<CommitLogRecord> records =
        new PriorityQueue<>(comparingLong(CommitLogRecord::offset));
    boolean running;
  }

  private final boolean enabled;
  private final Map<ByteBuffer, Lane> lanes = new HashMap<>();
  private final NavigableMap<Long, CommitLogRecord> ready = new TreeMap<>();

  /** Creates an empty set, which ignores the keys unless it is enabled. */
  KeyOrder(boolean enabled) {
    this.enabled = enabled;
  }

  private @Nullable ByteBuffer keyOf(CommitLogRecord record) {
    byte[] key = record.key();
    return enabled ? ByteBuffer.wrap(key == null ? new byte[0] : key) : null;
  }

  private @Nullable Lane laneOf(CommitLogRecord record) {
    ByteBuffer key = keyOf(record);
    return key == null ? null : lanes.computeIfAbsent(key, _ -> new Lane());
  }

  /** Adds a new record, or one whose output was dropped. */
  void add(CommitLogRecord record) {
    Lane lane = laneOf(record);
    if (lane == null) {
      ready.put(record.offset(), record);
      return;
    }
    CommitLogRecord first = lane.records.peek();
    lane.records.add(record);
    if (!lane.running && (first == null || record.offset() < first.offset())) {
      if (first != null) {
        ready.remove(first.offset());
      }
      ready.put(record.offset(), record);
    }
  }

  /** Returns the lowest offset that may start, or {@link Long#MAX_VALUE}. */
  long firstReady() {
    return ready.isEmpty() ? Long.MAX_VALUE : ready.firstKey();
  }

  /** Starts the record with the {@link #firstReady} offset. */
  CommitLogRecord start() {
    CommitLogRecord record = requireNonNull(ready.pollFirstEntry()).getValue();
    Lane lane = laneOf(record);
    if (lane != null) {
      lane.running = true;
    }
    return record;
  }

  /** Lets a started record run again, before the later ones of its key. */
  void repeat(CommitLogRecord record) {
    Lane lane = laneOf(record);
    CommitLogRecord next = record;
    if (lane != null) {
      lane.running = false;
      next = lane.records.element();
    }
    ready.put(next.offset(), next);
  }

  /**
   * Ends a started record. Returns false if an earlier one of its key has lost its output
   * meanwhile. Both then run again, so that the key's last record also runs last.
   */
  boolean finish(CommitLogRecord record) {
    Lane lane = laneOf(record);
    if (lane == null) {
      return true;
    }
    boolean inOrder = lane.records.element().offset() == record.offset();
    if (inOrder) {
      lane.records.remove();
    }
    lane.running = false;
    CommitLogRecord next = lane.records.peek();
    if (next == null) {
      lanes.remove(keyOf(record));
    } else {
      ready.put(next.offset(), next);
    }
    return inOrder;
  }
}
