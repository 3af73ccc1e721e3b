package io.cusinart.log;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.log.v1.LogProto;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Puts the outputs of a processor's records back into the order of their offsets, within a limit in
 * bytes. Not thread-safe.
 */
final class ReorderBuffer {

  /**
   * The output of one record: at most one of these.
   *
   * @param fatal a failure that stops the processor at this record
   */
  record Output(
      long offset,
      Optional<LogProto.Record> result,
      Optional<LogProto.Record> failure,
      Optional<RuntimeFailure> fatal) {

    int bytes() {
      return result.or(() -> failure).map(LogProto.Record::getSerializedSize).orElse(0);
    }
  }

  private final long maxBytes;
  private final LongConsumer onDropped;
  private final NavigableMap<Long, Output> outputs = new TreeMap<>();
  private long next;
  private long bytes;

  /**
   * Creates a buffer for the records from an offset on.
   *
   * @param onDropped gets the offset of each output that is dropped
   */
  ReorderBuffer(long first, long maxBytes, LongConsumer onDropped) {
    this.next = first;
    this.maxBytes = maxBytes;
    this.onDropped = onDropped;
  }

  /** Returns the offset of the next output in order. */
  long next() {
    return next;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Adds an output. While the next one in order is missing, nothing can be taken, so the last ones
   * are dropped to keep the limit. Their records must run again.
   */
  void add(Output output) {
    outputs.put(output.offset, output);
    bytes += output.bytes();
    dropSurplus();
  }

  private void dropSurplus() {
    while (isFull() && !hasNext()) {
      Output last = outputs.pollLastEntry().getValue();
      bytes -= last.bytes();
      onDropped.accept(last.offset);
    }
  }

  /** Returns true if outputs must be taken before another is added. */
  boolean isFull() {
    return bytes > maxBytes;
  }

  boolean hasNext() {
    return outputs.containsKey(next);
  }

  /** Removes the outputs that are next in order, up to a size or a fatal failure. */
  List<Output> take(long upToBytes) {
    var taken = new ArrayList<Output>();
    long before = bytes;
    for (boolean more = true; more && hasNext(); ) {
      Output output = outputs.pollFirstEntry().getValue();
      taken.add(output);
      next++;
      bytes -= output.bytes();
      more = output.fatal.isEmpty() && before - bytes < upToBytes;
    }
    dropSurplus();
    return taken;
  }
}
