package io.cusinart.state.internal.worker;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.SpreadLayout;
import io.cusinart.state.internal.handles.ElementCount;
import java.lang.ref.SoftReference;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The last count in each home bucket of a worker. The references are soft, because a count outlives
 * a deleted collection. Thread-safe.
 */
final class CollectionCounts {
  private final AtomicReferenceArray<SoftReference<CollectionCount>> byHome =
      new AtomicReferenceArray<>(SpreadLayout.PARTS);

  /** Counts the live elements of a set or map. */
  ElementCount count(NameBuckets buckets, EntryKey name) {
    int index = buckets.home().index();
    SoftReference<CollectionCount> kept = byHome.get(index);
    CollectionCount earlier = kept == null ? null : kept.get();
    Bucket home = buckets.bucket(index);
    var parts =
        new CollectionCount.Parts(name, home, buckets.otherParts(name).toArray(), buckets::bucket);
    CollectionCount count = CollectionCount.of(parts, buckets.replica().nowMillis(), earlier);
    if (!count.equals(earlier)) {
      byHome.set(index, new SoftReference<>(count));
    }
    return count.result();
  }
}
