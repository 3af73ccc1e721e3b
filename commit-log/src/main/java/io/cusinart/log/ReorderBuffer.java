package io.cusinart.log;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.log.v1.LogProto;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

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
  private final NavigableMap<Long, Output> outputs = new TreeMap<>();
  private long next;
  private long bytes;

  /** Creates a buffer for the records from an offset on. */
  ReorderBuffer(long first, long maxBytes) {
    this.next = first;
    this.maxBytes = maxBytes;
  }

  /** Returns true if this record has no output yet, or has lost it. */
  boolean lacks(long offset) {
    return offset >= next && !outputs.containsKey(offset);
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

  /** Returns true if this record has an output that will stop the processor. */
  boolean isFatal(long offset) {
    Output output = outputs.get(offset);
    return output != null && output.fatal.isPresent();
  }

  /** Drops the output of a record, if it has one. */
  void drop(long offset) {
    Output dropped = outputs.remove(offset);
    bytes -= dropped == null ? 0 : dropped.bytes();
  }

  private void dropSurplus() {
    while (isFull() && !hasNext()) {
      bytes -= outputs.pollLastEntry().getValue().bytes();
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
