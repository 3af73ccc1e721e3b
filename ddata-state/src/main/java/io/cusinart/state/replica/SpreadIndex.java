package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.SpreadCollections;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The buckets that hold the parts of each spread set or map in a replica. Thread-safe.
 *
 * <p>The index follows the entries, and not only the mark in the home bucket, because an element
 * may arrive before the mark, or survive a concurrent deletion that removes the mark.
 */
final class SpreadIndex implements SpreadCollections {

  private static final BitSet NO_PARTS = new BitSet();

  /** By the ordinal of the home bucket. A bit set is never changed once it is in a map. */
  private final List<Map<EntryKey, BitSet>> byHome =
      Stream.<Map<EntryKey, BitSet>>generate(ConcurrentHashMap::new)
          .limit(2 * BucketId.COUNT)
          .toList();

  /** The indexed version of each bucket. Each is guarded by the lock of its slot. */
  private final Bucket[] indexed = new Bucket[2 * BucketId.COUNT];

  /** By the ordinal of the home bucket: a version times the number of buckets, plus a part. */
  private final AtomicLongArray changes = new AtomicLongArray(2 * BucketId.COUNT);

  private final Set<Integer> reported = ConcurrentHashMap.newKeySet();
  private final IntConsumer partChanged;

  /**
   * Creates an empty index.
   *
   * @param partChanged receives the ordinal of the home bucket when a collection has changed in
   *     another bucket; must not block
   */
  SpreadIndex(IntConsumer partChanged) {
    this.partChanged = partChanged;
    Arrays.fill(indexed, Bucket.EMPTY);
  }

  /** Indexes the next version of a bucket. Must be called with its slot locked. */
  void onChanged(int ordinal, Bucket bucket) {
    Bucket before = indexed[ordinal];
    indexed[ordinal] = bucket;
    bucket.forEachCollectionChangedSince(before, name -> index(ordinal, bucket, name));
  }

  private void index(int ordinal, Bucket bucket, EntryKey name) {
    BucketId id = BucketId.ofOrdinal(ordinal);
    int home = BucketId.of(name.name(), id.durable()).ordinal();
    boolean holds = home == ordinal ? bucket.isMarkedAsSpread(name) : bucket.containsName(name);
    Map<EntryKey, BitSet> names = byHome.get(home);
    if (names.getOrDefault(name, NO_PARTS).get(id.index()) != holds) {
      names.compute(
          name,
          (_, before) -> {
            BitSet parts =
                before == null ? new BitSet(BucketId.COUNT) : BitSet.valueOf(before.toLongArray());
            parts.set(id.index(), holds);
            return parts.isEmpty() ? null : parts;
          });
    }
    changes.updateAndGet(home, last -> (last / BucketId.COUNT + 1) * BucketId.COUNT + id.index());
    if (home != ordinal) {
      partChanged.accept(home);
    }
  }

  /** Returns true if this bucket is the home of a spread collection. */
  boolean hasHome(int ordinal) {
    return !byHome.get(ordinal).isEmpty();
  }

  /** Records that this bucket is the home of a spread collection on another worker. */
  void onReported(int ordinal) {
    reported.add(ordinal);
  }

  @Override
  public Change lastChange(boolean durable, int home) {
    long last = changes.get(new BucketId(durable, home).ordinal());
    return new Change(last / BucketId.COUNT, (int) (last % BucketId.COUNT));
  }

  @Override
  public boolean wasReported(boolean durable, int home) {
    return reported.contains(new BucketId(durable, home).ordinal());
  }

  @Override
  public Set<EntryKey> namesAt(boolean durable, int home) {
    return byHome.get(new BucketId(durable, home).ordinal()).keySet();
  }

  @Override
  public IntStream partsOf(EntryKey name, boolean durable, int home) {
    return byHome.get(new BucketId(durable, home).ordinal()).getOrDefault(name, NO_PARTS).stream()
        .filter(part -> part != home);
  }
}
