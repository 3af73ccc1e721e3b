package io.cusinart.core.transport.resumption;

import io.cusinart.core.services.ProtocolFailure;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The numbers of the messages that have arrived. There are gaps while small messages overtake large
 * ones. Not thread-safe.
 */
final class ReceivedNumbers {

  /** Far more than the large messages that fit into a send queue. */
  static final int MAX_GAPS = 100_000;

  /** The first and last numbers of the ranges after the first gap. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  private long contiguous;

  /** Returns the number up to which all messages have arrived or were skipped. */
  long contiguous() {
    return contiguous;
  }

  /**
   * Adds a number, and returns whether it is new.
   *
   * @throws ProtocolFailure if there are too many gaps
   */
  boolean add(long number) {
    if (number <= contiguous) {
      return false;
    }
    if (number == contiguous + 1) {
      skipTo(number);
      return true;
    }
    Map.Entry<Long, Long> before = ranges.floorEntry(number);
    if (before != null && number <= before.getValue()) {
      return false;
    }
    if (ranges.size() >= MAX_GAPS) {
      throw new ProtocolFailure("the numbers of its messages have %s gaps".formatted(MAX_GAPS));
    }
    Long last = ranges.remove(number + 1);
    ranges.put(
        before != null && before.getValue() == number - 1 ? before.getKey() : number,
        last == null ? number : last);
    return true;
  }

  /** Counts all numbers up to this one as arrived. */
  void skipTo(long number) {
    contiguous = Math.max(contiguous, number);
    while (!ranges.isEmpty() && ranges.firstKey() - 1 <= contiguous) {
      contiguous = Math.max(contiguous, ranges.pollFirstEntry().getValue());
    }
  }
}
