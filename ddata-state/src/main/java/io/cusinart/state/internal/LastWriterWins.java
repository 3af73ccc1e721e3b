package io.cusinart.state.internal;

import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.DotValue.Written;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Orders concurrent writes by timestamp, then by dot, so that all nodes agree on the latest.
 * Stateless.
 */
public final class LastWriterWins {

  public static final Comparator<Write> BY_TIME =
      Comparator.comparingLong((Write each) -> written(each).atMillis())
          .thenComparing(Write::dot)
          .reversed();

  private LastWriterWins() {}

  public static Written written(Write write) {
    if (write.content() instanceof Written written) {
      return written;
    }
    throw new IllegalStateException("a count where a value is expected");
  }

  public static Written of(DotStore store) {
    return written(latest(store.writes()));
  }

  /** Returns the latest write of a non-empty list. */
  public static Write latest(List<Write> writes) {
    return writes.size() == 1 ? writes.getFirst() : Collections.min(writes, BY_TIME);
  }

  /** Returns all writes, latest first. */
  public static List<Write> sorted(DotStore store) {
    return store.writes().stream().sorted(BY_TIME).toList();
  }
}
