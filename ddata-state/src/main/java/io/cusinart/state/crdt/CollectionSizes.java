package io.cusinart.state.crdt;

import java.util.ArrayList;

/** The encoded size of the entries of each set or map in a bucket, without its name. Immutable. */
record CollectionSizes(SortedPairs<EntryKey, Integer> sizes) {

  static CollectionSizes of(SortedPairs<EntryKey, DotStore> entries) {
    var names = new ArrayList<EntryKey>();
    int[] sums = new int[entries.size()];
    entries.forEach((key, store) -> {
      if (key.isOfCollection()) {
        if (names.isEmpty() || !names.getLast().hasSameNameAndKind(key)) {
          names.add(key.withField(EncodedValue.EMPTY));
        }
        sums[names.size() - 1] += store.bytesUnder(key);
      }
    });
    return new CollectionSizes(SortedPairs.of(names.size(), names::get, i -> sums[i]));
  }

  private int indexOf(EntryKey name) {
    return sizes.countLeading((other, _) -> other.compareNameAndKind(name) < 0);
  }

  int bytesOf(EntryKey name) {
    int at = indexOf(name);
    return at < sizes.size() && sizes.keyAt(at).hasSameNameAndKind(name) ? sizes.valueAt(at) : 0;
  }

  CollectionSizes withGrowth(EntryKey key, int growth) {
    if (growth == 0 || !key.isOfCollection()) {
      return this;
    }
    int at = indexOf(key);
    int before = bytesOf(key);
    if (before == 0) {
      return new CollectionSizes(sizes.withPairAt(at, key.withField(EncodedValue.EMPTY), growth));
    }
    return new CollectionSizes(
        before + growth == 0 ? sizes.withoutPairAt(at) : sizes.withValueAt(at, before + growth));
  }
}
