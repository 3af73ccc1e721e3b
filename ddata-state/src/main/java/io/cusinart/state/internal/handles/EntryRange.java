package io.cusinart.state.internal.handles;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.ElementTag;
import java.util.function.ObjLongConsumer;

/**
 * The entries of one set or map in one bucket. Immutable.
 *
 * @param to exclusive
 */
public record EntryRange(Bucket bucket, int from, int to) {

  public static EntryRange of(Bucket bucket, EntryKey name) {
    var next = new EntryKey(name.name(), name.kind() + 1);
    return new EntryRange(bucket, bucket.ceilingIndexOf(name), bucket.ceilingIndexOf(next));
  }

  /** Returns the number of entries, including expired ones. */
  public int size() {
    return to - from;
  }

  /** Tests if each entry is known to be live, and to equal only entries with the same bytes. */
  public boolean isPlain() {
    return bucket.elementTraits().permanent() && bucket.elementTraits().oneEncoding();
  }

  /** Returns the first time after this one at which a write expires, or the greatest long. */
  public long nextExpiry(long nowMillis) {
    long next = Long.MAX_VALUE;
    if (!bucket.elementTraits().permanent()) {
      for (int i = from; i < to; i++) {
        for (DotStore.Write write : bucket.storeAt(i).writes()) {
          long expiry = write.content().expiresAtMillis();
          next = expiry > nowMillis ? Math.min(next, expiry) : next;
        }
      }
    }
    return next;
  }

  /** Performs an action for the element and the {@link ElementTag} of each live entry. */
  public void forEachLive(long nowMillis, ObjLongConsumer<EncodedValue> each) {
    for (int i = from; i < to; i++) {
      DotStore store = bucket.storeAt(i);
      if (!store.isExpired(nowMillis)) {
        each.accept(bucket.keyAt(i).field(), store.tag());
      }
    }
  }
}
