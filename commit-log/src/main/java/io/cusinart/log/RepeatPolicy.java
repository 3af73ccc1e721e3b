package io.cusinart.log;

import io.cusinart.api.Delivery;
import io.cusinart.api.Outcome;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Decides whether a record runs again after an outcome that an outage may have caused. Not
 * thread-safe.
 */
final class RepeatPolicy {

  static final int UNLIMITED = Integer.MAX_VALUE;

  private final boolean atMostOnce;
  private final int maxRepeats;
  private final NavigableMap<Long, Integer> repeatsByOffset = new TreeMap<>();

  RepeatPolicy(Delivery delivery, int maxRepeats) {
    this.atMostOnce = delivery instanceof Delivery.AtMostOnce;
    this.maxRepeats = maxRepeats;
  }

  /** Returns true if the record is repeated, and counts the repeats after failures and timeouts. */
  boolean tryRepeat(long offset, Outcome<?> outcome) {
    return switch (outcome) {
      case Outcome.Completed<?> _ -> false;
      case Outcome.Failed<?> _ -> !atMostOnce && countRepeat(offset);
      case Outcome.Cancelled<?> timeout when timeout.by() == Outcome.Cause.DEADLINE ->
          !(atMostOnce && timeout.started()) && countRepeat(offset);
      case Outcome.Cancelled<?> _, Outcome.Rejected<?> _, Outcome.Unknown<?> _ -> true;
    };
  }

  /** Forgets the records before an offset. */
  void forgetBefore(long offset) {
    repeatsByOffset.headMap(offset).clear();
  }

  private boolean countRepeat(long offset) {
    return maxRepeats == UNLIMITED || repeatsByOffset.merge(offset, 1, Integer::sum) <= maxRepeats;
  }
}
