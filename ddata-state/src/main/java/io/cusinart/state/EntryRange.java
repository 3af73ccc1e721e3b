package io.cusinart.state;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.ElementTag;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * The entries of one set or map in one bucket. Immutable.
 *
 * @param to exclusive
 */
record EntryRange(Bucket bucket, int from, int to) {

  static EntryRange of(Bucket bucket, EntryKey name) {
    var next = new EntryKey(name.name(), name.kind() + 1);
    return new EntryRange(bucket, bucket.ceilingIndexOf(name), bucket.ceilingIndexOf(next));
  }

  /** Returns the number of entries, including expired ones. */
  int size() {
    return to - from;
  }

  /** Returns the approximate encoded size. */
  int bytes() {
    return 2 * size() < bucket.size()
        ? bucket.sumOfBytes(from, to)
        : bucket.bytes() - bucket.sumOfBytes(0, from) - bucket.sumOfBytes(to, bucket.size());
  }

  /** Returns the keys whose elements may be equal to one with this {@link ElementTag}. */
  List<EntryKey> candidates(long tag) {
    var found = new ArrayList<EntryKey>();
    long[] tags = bucket.tags();
    for (int i = from; i < to; i++) {
      if (ElementTag.mayBeEqual(tag, tags[i])) {
        found.add(bucket.keyAt(i));
      }
    }
    return found;
  }

  /** Performs an action for the first few elements of other versions of the class with this tag. */
  void forEachEdited(long tag, int most, ObjLongConsumer<EncodedValue> each) {
    long[] tags = bucket.tags();
    int left = most;
    for (int i = from; i < to && left > 0; i++) {
      if (ElementTag.isEdited(tag, tags[i])) {
        each.accept(bucket.keyAt(i).field(), tags[i]);
        left--;
      }
    }
  }

  /** Performs an action for the element and the {@link ElementTag} of each live entry. */
  void forEachLive(long nowMillis, ObjLongConsumer<EncodedValue> each) {
    long[] tags = bucket.tags();
    for (int i = from; i < to; i++) {
      if (!bucket.storeAt(i).isExpired(nowMillis)) {
        each.accept(bucket.keyAt(i).field(), tags[i]);
      }
    }
  }
}
