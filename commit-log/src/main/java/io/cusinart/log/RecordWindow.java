package io.cusinart.log;

import static java.util.Objects.requireNonNull;

import io.cusinart.log.ReorderBuffer.Output;
import io.cusinart.log.internal.client.AppendRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The records that a processor has read and not yet stored. It decides which of them start, so that
 * they keep their order and their outputs fit into memory. Pure; not thread-safe.
 */
final class RecordWindow {

  /** The number of records by which other keys may get ahead of a slow record. */
  static final int MAX_RECORDS = 10_000;

  /** The size of the outputs that are stored together. */
  private static final int COMMIT_BYTES = 2 << 20;

  private static final int MAX_RUNNING = 1_000;

  private record Paused(CommitLogRecord record, long untilNanos) {}

  private final long maxBytes;

  /**
   * The engine sends short tasks in batches and holds all their results, so these must fit into a
   * quarter of the heap even if they suddenly become large.
   */
  private final int maxRunning;

  private final KeyOrder order;
  private final ReorderBuffer buffer;
  private final Map<Long, CommitLogRecord> records = new HashMap<>();
  private final ArrayDeque<Paused> paused = new ArrayDeque<>();
  private long recordBytes;
  private int running;

  /** The offset of the first output that will stop the processor. */
  private long fatalOffset = Long.MAX_VALUE;

  // The size that is expected of an output is the largest of this sample and the last.
  private int expectedBytes = AppendRequest.MAX_VALUE_BYTES;
  private int sampleLargestBytes;
  private int sampleCount;

  /** Creates a window for the records from an offset on, in a JVM with this heap. */
  RecordWindow(long first, boolean keyOrder, long heapBytes) {
    this.maxBytes = Math.clamp(heapBytes / 16, 2 * COMMIT_BYTES, 256 << 20);
    this.maxRunning = Math.clamp(heapBytes / 4 / AppendRequest.MAX_VALUE_BYTES, 1, MAX_RUNNING);
    this.order = new KeyOrder(keyOrder);
    this.buffer = new ReorderBuffer(first, maxBytes, this::onDropped);
  }

  /** Returns true if another page may be read. */
  boolean hasRoom() {
    return records.size() < MAX_RECORDS && recordBytes < maxBytes / 4;
  }

  /** Adds the next records of the log. */
  void add(List<CommitLogRecord> page) {
    for (CommitLogRecord each : page) {
      records.put(each.offset(), each);
      recordBytes += sizeOf(each);
      order.add(each);
    }
  }

  private static int sizeOf(CommitLogRecord record) {
    int bytes = record.key() == null ? 0 : record.key().length;
    bytes += record.value() == null ? 0 : record.value().length;
    for (CommitLogRecord.Header each : record.headers()) {
      bytes += each.name().length() + (each.value() == null ? 0 : each.value().length);
    }
    return bytes;
  }

  /** Returns the records that start now. Each must then be finished or paused. */
  List<CommitLogRecord> start() {
    var started = new ArrayList<CommitLogRecord>();
    while (mayStart(order.firstReady())) {
      started.add(order.start());
      running++;
    }
    return started;
  }

  /**
   * Paused records keep their places, so that an outage does not fail the whole window over and
   * over. The next record in order needs no place, because only its output can free the buffer.
   */
  private boolean mayStart(long offset) {
    long places = Math.min(maxRunning, (maxBytes - buffer.bytes()) / Math.max(1, expectedBytes));
    return offset < fatalOffset && (running + paused.size() < places || offset == buffer.next());
  }

  /** Records the output of a started record. */
  void finish(Output output) {
    running--;
    sample(output.bytes());
    if (order.finish(requireNonNull(records.get(output.offset())))) {
      if (output.fatal().isPresent()) {
        fatalOffset = Math.min(fatalOffset, output.offset());
      }
      buffer.add(output);
    }
  }

  private void sample(int bytes) {
    sampleLargestBytes = Math.max(sampleLargestBytes, bytes);
    expectedBytes = Math.max(expectedBytes, bytes);
    if (++sampleCount >= Math.min(maxRunning, maxBytes / Math.max(1, expectedBytes))) {
      expectedBytes = sampleLargestBytes;
      sampleLargestBytes = 0;
      sampleCount = 0;
    }
  }

  /** The buffer drops its last outputs first, so it has no later one that is fatal. */
  private void onDropped(long offset) {
    order.add(requireNonNull(records.get(offset)));
    if (offset == fatalOffset) {
      fatalOffset = Long.MAX_VALUE;
    }
  }

  /** Holds a started record and its key back until a time, after which it runs again. */
  void pause(CommitLogRecord record, long untilNanos) {
    running--;
    paused.add(new Paused(record, untilNanos));
  }

  /** Ends the pauses whose time has come. */
  void resume(long nowNanos) {
    while (!paused.isEmpty() && nowNanos - paused.getFirst().untilNanos() >= 0) {
      order.repeat(paused.removeFirst().record());
    }
  }

  /** Returns true if there are outputs to store, and waiting for more of them would not pay. */
  boolean isCommitDue() {
    return buffer.hasNext() && (running == 0 || buffer.bytes() >= maxBytes / 2);
  }

  /** Removes the outputs that are next in order, with their records. */
  List<Output> take() {
    List<Output> outputs = buffer.take(COMMIT_BYTES);
    for (Output each : outputs) {
      recordBytes -= sizeOf(requireNonNull(records.remove(each.offset())));
    }
    return outputs;
  }

  /** Returns true if outputs must be taken before another record is finished. */
  boolean isFull() {
    return buffer.isFull();
  }

  boolean isEmpty() {
    return records.isEmpty();
  }

  /** Returns true if no record is running. */
  boolean isIdle() {
    return running == 0;
  }

  /** Returns the offset of the next output in order. */
  long next() {
    return buffer.next();
  }
}
