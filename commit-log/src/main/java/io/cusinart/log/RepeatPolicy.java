package io.cusinart.log;

import io.cusinart.api.Delivery;
import io.cusinart.api.Outcome;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether a record of one page runs again after an outcome that an outage may have caused.
 * Not thread-safe.
 */
final class RepeatPolicy {

  static final int UNLIMITED = Integer.MAX_VALUE;

  private final boolean atMostOnce;
  private final int maxRepeats;
  private final Map<Long, Integer> repeatsByOffset = new HashMap<>();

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

  private boolean countRepeat(long offset) {
    return maxRepeats == UNLIMITED || repeatsByOffset.merge(offset, 1, Integer::sum) <= maxRepeats;
  }
}
