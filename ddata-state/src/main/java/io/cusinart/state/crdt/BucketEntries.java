package io.cusinart.state.crdt;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a bucket in the order of their keys, with their sums and indexes. Immutable.
 *
 * <p>Each sum and index is computed on first use, since most buckets are deltas that need none.
 * From then on, a change of one entry derives it for the next version. Threads that race compute
 * equal, immutable values.
 */
final class BucketEntries {

  /** Memory overhead of a key: its objects, the name and the list of writes. */
  static final int KEY_BYTES = 136;

  /** Memory overhead of a write. */
  static final int WRITE_BYTES = 104;

  private final SortedPairs<EntryKey, DotStore> pairs;

  // Each is 0 or null until it is computed.
  private int bytes;
  private int writes;
  private @Nullable Long checksum;
  private @Nullable DotIndex dots;
  private @Nullable TagIndex tags;
  private @Nullable CollectionSizes sizes;
  private @Nullable ElementTraits traits;

  /** Volatile, because an array has no final fields that would publish its content. */
  private volatile int @Nullable [] fieldHashes;

  BucketEntries(SortedPairs<EntryKey, DotStore> pairs) {
    this.pairs = pairs;
  }

  SortedPairs<EntryKey, DotStore> pairs() {
    return pairs;
  }

  /** Returns true if reading all entries is cheaper than keeping an index of their dots. */
  private boolean fitsOneChunk() {
    return pairs.size() <= SortedPairs.CHUNK_PAIRS;
  }

  int ceilingIndexOf(EntryKey key) {
    return pairs.countLeading((other, _) -> other.compareTo(key) < 0);
  }

  /** Returns the writes of a key with this {@link #ceilingIndexOf}, which may be none. */
  DotStore storeOf(EntryKey key, int at) {
    return at < pairs.size() && pairs.keyAt(at).compareTo(key) == 0
        ? pairs.valueAt(at)
        : DotStore.EMPTY;
  }

  /** Returns true if the index is that of an entry with the name and kind of this key. */
  boolean hasNameAt(int index, EntryKey key) {
    return index >= 0 && index < pairs.size() && pairs.keyAt(index).hasSameNameAndKind(key);
  }

  /** Replaces the result of {@link #storeOf} by other writes. Either may be empty, but not both. */
  BucketEntries withChange(int at, EntryKey key, DotStore before, DotStore after) {
    int growth = after.bytesUnder(key) - before.bytesUnder(key);
    int nameGrowth = 0;
    EntryKey stored;
    BucketEntries next;
    if (before.isEmpty()) {
      boolean follows = hasNameAt(at - 1, key);
      // Saves the copy of the name that each received element of a collection would hold.
      stored = follows ? pairs.keyAt(at - 1).withField(key.field()) : key;
      nameGrowth = follows || hasNameAt(at, key) ? 0 : key.nameBytes();
      next = new BucketEntries(pairs.withPairAt(at, stored, after));
    } else if (after.isEmpty()) {
      stored = key;
      nameGrowth = hasNameAt(at - 1, key) || hasNameAt(at + 1, key) ? 0 : -key.nameBytes();
      next = new BucketEntries(pairs.withoutPairAt(at));
    } else {
      stored = pairs.keyAt(at);
      next = new BucketEntries(pairs.withValueAt(at, after));
    }
    next.bytes = bytes() + growth + nameGrowth;
    next.writes = writes() + after.writes().size() - before.writes().size();
    Long sum = checksum;
    if (sum != null) {
      next.checksum = sum + BucketHashes.sumOf(after) - BucketHashes.sumOf(before);
    }
    DotIndex byDot = dots;
    next.dots = byDot == null ? null : byDot.withChange(stored, before, after);
    TagIndex byTag = tags;
    next.tags = byTag == null ? null : byTag.withChange(stored, before, after);
    CollectionSizes byName = sizes;
    next.sizes = byName == null ? null : byName.withGrowth(key, growth);
    return next;
  }

  /** See {@link Bucket#sumOfBytes}. */
  int sumOfBytes(int from, int to) {
    int sum = 0;
    var at = pairs.cursorAt(Math.min(from, pairs.size()));
    EntryKey last = from > 0 && at.hasPair() ? pairs.keyAt(from - 1) : null;
    for (int i = from; i < to && at.hasPair(); i++) {
      EntryKey key = at.key();
      boolean again = last != null && last.hasSameNameAndKind(key);
      sum += at.value().bytesUnder(key) + (again ? 0 : key.nameBytes());
      last = key;
      at.advance();
    }
    return sum;
  }

  int bytes() {
    int sum = bytes;
    if (sum == 0 && pairs.size() > 0) {
      sum = sumOfBytes(0, pairs.size());
      bytes = sum;
    }
    return sum;
  }

  private int writes() {
    int sum = writes;
    if (sum == 0 && pairs.size() > 0) {
      for (var at = pairs.cursorAt(0); at.hasPair(); at.advance()) {
        sum += at.value().writes().size();
      }
      writes = sum;
    }
    return sum;
  }

  long memoryBytes() {
    return bytes() + (long) pairs.size() * KEY_BYTES + (long) writes() * WRITE_BYTES;
  }

  long checksum() {
    Long known = checksum;
    if (known != null) {
      return known;
    }
    long sum = 0;
    for (var at = pairs.cursorAt(0); at.hasPair(); at.advance()) {
      sum += BucketHashes.sumOf(at.value());
    }
    checksum = isShared() ? null : sum;
    return sum;
  }

  /** Returns the keys of the writes with these dots, in any order and perhaps repeatedly. */
  List<EntryKey> keysOf(CausalContext wanted) {
    if (!fitsOneChunk()) {
      return dots().keysOf(wanted);
    }
    var keys = new ArrayList<EntryKey>();
    pairs.forEach((key, store) -> {
      if (store.countIn(wanted) > 0) {
        keys.add(key);
      }
    });
    return keys;
  }

  DotIndex dots() {
    DotIndex index = dots;
    if (index == null) {
      index = DotIndex.of(pairs);
      dots = fitsOneChunk() ? null : index;
    }
    return index;
  }

  TagIndex tags() {
    TagIndex index = tags;
    if (index == null) {
      index = TagIndex.of(pairs);
      tags = isShared() ? null : index;
    }
    return index;
  }

  CollectionSizes sizes() {
    CollectionSizes known = sizes;
    if (known == null) {
      known = CollectionSizes.of(pairs);
      sizes = isShared() ? null : known;
    }
    return known;
  }

  /** Is not derived for the next version, since a removal may change it. */
  ElementTraits traits() {
    ElementTraits known = traits;
    if (known == null) {
      known = ElementTraits.of(pairs);
      traits = known;
    }
    return known;
  }

  /** Returns the hash code of each key's field, in order. The caller must not change them. */
  int[] fieldHashes() {
    int[] known = fieldHashes;
    if (known == null) {
      known = new int[pairs.size()];
      int index = 0;
      for (var at = pairs.cursorAt(0); at.hasPair(); at.advance()) {
        known[index++] = at.key().field().hashCode();
      }
      fieldHashes = known;
    }
    return known;
  }

  /** All buckets descend from the empty one, and would inherit its indexes. */
  private boolean isShared() {
    return pairs.size() == 0;
  }
}
