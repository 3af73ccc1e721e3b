package io.cusinart.core.execution;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.serialization.Payload;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins the outcomes of consecutive elements for one reply, without decoding them. Not thread-safe.
 */
final class EncodedResults {
  private final List<Payload> values = new ArrayList<>();
  private final List<Reply.Flaw> flaws = new ArrayList<>();
  private final List<Integer> reused = new ArrayList<>();
  private int taken;
  private int bytes;

  /** Returns the result of a single task as that of the element at a position. */
  static Reply.Results of(Reply.Completed done, int position) {
    return new Reply.Results(
        position,
        1,
        BatchEncoder.ofOne(done.result()),
        List.of(),
        done.reused() ? List.of(position) : List.of());
  }

  /** Returns the failure of the element at a position. */
  static Reply.Results of(Reply.Flaw flaw, int position) {
    return new Reply.Results(
        position, 1, BatchEncoder.ofOne(Payload.EMPTY), List.of(flaw.at(position)));
  }

  /** Adds the outcome of the next element. */
  void add(Reply.Results one) {
    if (!one.reused().isEmpty()) {
      reused.add(taken + values.size());
    }
    values.add(one.values());
    flaws.addAll(one.flaws());
    bytes += one.values().size();
  }

  /** Tests if an outcome may share a reply with those that were added. */
  boolean hasRoomFor(Reply.Results one) {
    return bytes + one.values().size() < BatchEncoder.FULL_BYTES;
  }

  /** Removes and returns the outcomes that were added, which may be none. */
  Reply.Results take() {
    var results = new Reply.Results(taken, values.size(), joinValues(), flaws, reused);
    taken += values.size();
    values.clear();
    flaws.clear();
    reused.clear();
    bytes = 0;
    return results;
  }

  private Payload joinValues() {
    if (values.size() == 1) {
      return values.getFirst();
    }
    var joined = new ByteArrayOutputStream(bytes);
    values.forEach(each -> joined.write(each.array(), each.offset(), each.size()));
    return new Payload(joined.toByteArray());
  }
}
