package io.cusinart.state.crdt;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Merges and compares buckets by walking through the entries of both. Not thread-safe. */
// Versions of a bucket share their unchanged entries, which are recognized without reading them.
@SuppressWarnings("ReferenceEquality")
final class BucketJoin {

  private final EntryKey[] keys;
  private final DotStore[] stores;
  private int count;
  private boolean changed;

  private BucketJoin(int capacity) {
    keys = new EntryKey[capacity];
    stores = new DotStore[capacity];
  }

  /** See {@link Bucket#join}. */
  static Bucket join(Bucket one, Bucket other) {
    var joined = new BucketJoin(one.size() + other.size());
    int i = 0;
    int j = 0;
    while (i < one.size() || j < other.size()) {
      int order = order(one, i, other, j);
      if (order < 0) {
        joined.keep(one.keyAt(i), one.storeAt(i), one.storeAt(i).without(other.context()));
      } else if (order > 0) {
        joined.keep(other.keyAt(j), null, other.storeAt(j).without(one.context()));
      } else {
        DotStore own = one.storeAt(i);
        DotStore theirs = other.storeAt(j);
        joined.keep(
            one.keyAt(i),
            own,
            own == theirs ? own : own.join(one.context(), theirs, other.context()));
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
    CausalContext all = one.context().union(other.context());
    return joined.changed || all != one.context() ? joined.bucket(all) : one;
  }

  /**
   * Returns the writes of {@code one} that are missing in {@code other} or have different content
   * there, and a context with only their dots.
   */
  static Bucket minus(Bucket one, Bucket other) {
    var left = new BucketJoin(one.size());
    CausalContext dots = CausalContext.NONE;
    int j = 0;
    for (int i = 0; i < one.size(); i++) {
      int order;
      while ((order = order(one, i, other, j)) > 0) {
        j++;
      }
      DotStore theirs = order == 0 ? other.storeAt(j++) : DotStore.EMPTY;
      if (one.storeAt(i) != theirs) {
        DotStore rest = order == 0 ? one.storeAt(i).minus(theirs) : one.storeAt(i);
        left.keep(one.keyAt(i), null, rest);
        for (DotStore.Write write : rest.writes()) {
          dots = dots.with(write.dot());
        }
      }
    }
    return left.bucket(dots);
  }

  /** Passes a key of each name and kind whose entries are not the same objects in both buckets. */
  static void forEachChangedName(Bucket one, Bucket other, Consumer<EntryKey> each) {
    EntryKey last = null;
    int i = 0;
    int j = 0;
    while (i < one.size() || j < other.size()) {
      int order = order(one, i, other, j);
      if (order != 0 || one.storeAt(i) != other.storeAt(j)) {
        EntryKey key = order <= 0 ? one.keyAt(i) : other.keyAt(j);
        if (last == null || !last.hasSameNameAndKind(key)) {
          each.accept(key);
        }
        last = key;
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
  }

  /** Compares a key of each bucket. The end of a bucket follows all keys. */
  private static int order(Bucket one, int i, Bucket other, int j) {
    if (i == one.size()) {
      return 1;
    }
    if (j == other.size()) {
      return -1;
    }
    return one.keyAt(i) == other.keyAt(j) ? 0 : one.keyAt(i).compareTo(other.keyAt(j));
  }

  private void keep(EntryKey key, @Nullable DotStore before, DotStore after) {
    if (after == before || !after.isEmpty()) {
      keys[count] = key;
      stores[count] = after;
      count++;
    }
    changed |= before == null ? !after.isEmpty() : before != after;
  }

  private Bucket bucket(CausalContext context) {
    return Bucket.of(Arrays.copyOf(keys, count), Arrays.copyOf(stores, count), context);
  }
}
