package io.cusinart.state.crdt;

import io.cusinart.state.crdt.CausalContext.Range;
import io.cusinart.state.crdt.DotStore.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The keys of a bucket by the dots of their writes, since a delta names a removed write by its dot
 * alone. Immutable.
 */
record DotIndex(SortedPairs<Dot, EntryKey> values, SortedPairs<Dot, EntryKey> counts) {

  static DotIndex of(SortedPairs<EntryKey, DotStore> entries) {
    var values = new ArrayList<Map.Entry<Dot, EntryKey>>();
    var counts = new ArrayList<Map.Entry<Dot, EntryKey>>();
    entries.forEach((key, store) -> {
      for (Write write : store.writes()) {
        (isCount(write) ? counts : values).add(Map.entry(write.dot(), key));
      }
    });
    return new DotIndex(sortByDot(values), sortByDot(counts));
  }

  private static SortedPairs<Dot, EntryKey> sortByDot(List<Map.Entry<Dot, EntryKey>> pairs) {
    pairs.sort(Map.Entry.comparingByKey());
    return SortedPairs.of(pairs.size(), i -> pairs.get(i).getKey(), i -> pairs.get(i).getValue());
  }

  private static boolean isCount(Write write) {
    return write.content() instanceof DotValue.Count;
  }

  /** Returns the index after a change of the writes under one key. */
  DotIndex withChange(EntryKey key, DotStore before, DotStore after) {
    DotIndex next = this;
    int i = 0;
    int j = 0;
    while (i < before.writes().size() || j < after.writes().size()) {
      int order = before.order(i, after, j);
      if (order != 0) {
        Write write = order < 0 ? before.writes().get(i) : after.writes().get(j);
        next = next.withWrite(key, write, order > 0);
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
    return next;
  }

  private DotIndex withWrite(EntryKey key, Write write, boolean present) {
    SortedPairs<Dot, EntryKey> pairs = isCount(write) ? counts : values;
    int at =
        pairs.countLeading((dot, itsKey) -> {
          int order = dot.compareTo(write.dot());
          return (order != 0 ? order : itsKey.compareTo(key)) < 0;
        });
    var next = present ? pairs.withPairAt(at, write.dot(), key) : pairs.withoutPairAt(at);
    return isCount(write) ? new DotIndex(values, next) : new DotIndex(next, counts);
  }

  /** Returns the key of each write with one of these dots. */
  List<EntryKey> keysOf(CausalContext dots) {
    var keys = new ArrayList<EntryKey>();
    dots.forEach(range -> {
      addKeys(values, range, keys);
      addKeys(counts, range, keys);
    });
    return keys;
  }

  private static void addKeys(SortedPairs<Dot, EntryKey> pairs, Range range, List<EntryKey> keys) {
    var first = new Dot(range.replica(), range.first());
    var last = new Dot(range.replica(), range.last());
    var at = pairs.cursorAt(pairs.countLeading((dot, _) -> dot.compareTo(first) < 0));
    for (; at.hasPair() && at.key().compareTo(last) <= 0; at.advance()) {
      keys.add(at.value());
    }
  }

  /** Returns the dots of the values. The end of each range is found by exponential search. */
  CausalContext valueDots() {
    var ranges = new ArrayList<Range>();
    int first = 0;
    while (first < values.size()) {
      Dot start = values.keyAt(first);
      int last = first;
      int step = 1;
      while (step > 0) {
        if (last + step < values.size()
            && isWithin(start, last + step - first, values.keyAt(last + step))) {
          last += step;
          step *= 2;
        } else {
          step /= 2;
        }
      }
      ranges.add(new Range(start.replica(), start.number(), values.keyAt(last).number()));
      first = last + 1;
    }
    return CausalContext.of(ranges);
  }

  private static boolean isWithin(Dot start, int distance, Dot dot) {
    return dot.replica() == start.replica() && dot.number() - start.number() <= distance;
  }
}
