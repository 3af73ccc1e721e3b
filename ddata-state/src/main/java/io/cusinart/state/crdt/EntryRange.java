package io.cusinart.state.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * The entries of one set or map in one bucket. Immutable.
 *
 * @param to exclusive
 */
public record EntryRange(Bucket bucket, int from, int to) {

  /** Returns the number of entries, including expired ones. */
  public int size() {
    return to - from;
  }

  /** Returns the approximate encoded size. */
  public int bytes() {
    return 2 * size() < bucket.size()
        ? bucket.sumOfBytes(from, to)
        : bucket.bytes() - bucket.sumOfBytes(0, from) - bucket.sumOfBytes(to, bucket.size());
  }

  /** Returns the keys whose elements may be equal to one with this {@link ElementTag}. */
  public List<EntryKey> candidates(long tag) {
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
  public void forEachEdited(long tag, int most, ObjLongConsumer<EncodedValue> each) {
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
  public void forEachLive(long nowMillis, ObjLongConsumer<EncodedValue> each) {
    long[] tags = bucket.tags();
    for (int i = from; i < to; i++) {
      if (!bucket.storeAt(i).isExpired(nowMillis)) {
        each.accept(bucket.keyAt(i).field(), tags[i]);
      }
    }
  }
}
