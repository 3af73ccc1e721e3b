package io.cusinart.state.crdt;

import java.util.Arrays;
import java.util.List;

/**
 * Operations on sets of positive numbers that are stored as arrays of ranges: first, last, first,
 * last, and so on. Ranges ascend and do not touch. Sequence numbers that arrive without gaps, the
 * normal case, need a single range. Stateless; never modifies its arguments.
 */
final class IntervalSet {

  private IntervalSet() {}

  /**
   * Converts a list of ranges.
   *
   * @throws IllegalArgumentException if they are out of order or touch
   */
  static long[] of(List<CausalContext.Range> ranges) {
    long[] bounds = new long[2 * ranges.size()];
    long least = 1;
    for (int i = 0; i < ranges.size(); i++) {
      CausalContext.Range range = ranges.get(i);
      if (range.first() < least || range.last() < range.first()) {
        throw new IllegalArgumentException("dots out of order at " + range);
      }
      bounds[2 * i] = range.first();
      bounds[2 * i + 1] = range.last();
      least = range.last() + 2;
    }
    return bounds;
  }

  static boolean contains(long[] ranges, long number) {
    int at = Arrays.binarySearch(ranges, number);
    return at >= 0 || (-at - 1) % 2 == 1;
  }

  /** Returns the union; the first array itself if the second adds nothing. */
  static long[] union(long[] some, long[] others) {
    if (Arrays.equals(some, others) || covers(some, others)) {
      return some;
    }
    long[] joined = new long[some.length + others.length];
    int length = 0;
    int i = 0;
    int j = 0;
    while (i < some.length || j < others.length) {
      boolean first = j == others.length || (i < some.length && some[i] <= others[j]);
      long from = first ? some[i] : others[j];
      long to = first ? some[i + 1] : others[j + 1];
      i += first ? 2 : 0;
      j += first ? 0 : 2;
      if (length > 0 && from <= joined[length - 1] + 1) {
        joined[length - 1] = Math.max(joined[length - 1], to);
      } else {
        joined[length++] = from;
        joined[length++] = to;
      }
    }
    return Arrays.copyOf(joined, length);
  }

  /** Returns the difference: the parts of {@code some} in the gaps of {@code others}. */
  static long[] minus(long[] some, long[] others) {
    long[] rest = new long[some.length + others.length];
    int length = 0;
    int i = 0;
    for (int gap = 0; gap <= others.length; gap += 2) {
      long first = gap == 0 ? 1 : others[gap - 1] + 1;
      long last = gap == others.length ? Long.MAX_VALUE : others[gap] - 1;
      while (i < some.length && some[i + 1] < first) {
        i += 2;
      }
      for (int j = i; j < some.length && some[j] <= last; j += 2) {
        rest[length++] = Math.max(some[j], first);
        rest[length++] = Math.min(some[j + 1], last);
      }
    }
    return Arrays.copyOf(rest, length);
  }

  /** Returns the size of the intersection. */
  static long countCommon(long[] some, long[] others) {
    long count = 0;
    int i = 0;
    int j = 0;
    while (i < some.length && j < others.length) {
      count += Math.max(0, Math.min(some[i + 1], others[j + 1]) - Math.max(some[i], others[j]) + 1);
      if (some[i + 1] < others[j + 1]) {
        i += 2;
      } else {
        j += 2;
      }
    }
    return count;
  }

  private static boolean covers(long[] some, long[] others) {
    int i = 0;
    for (int j = 0; j < others.length; j += 2) {
      while (i < some.length && some[i + 1] < others[j]) {
        i += 2;
      }
      if (i == some.length || some[i] > others[j] || some[i + 1] < others[j + 1]) {
        return false;
      }
    }
    return true;
  }
}
