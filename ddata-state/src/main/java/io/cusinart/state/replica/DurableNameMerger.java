package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EntryKey;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Merges into durable names the values that nodes wrote to them in memory before they learned that
 * the names are durable. Thread-safe.
 *
 * <p>The merge is deterministic and idempotent, so every node may do it.
 */
final class DurableNameMerger {

  /**
   * Delay between the arrival of a change and the merge. Deleting a name on disk and creating it
   * again in memory changes two buckets, and the second change may still be on its way.
   */
  private static final Duration DELAY = Duration.ofMillis(200);

  private final Replica replica;
  private final CoarseTimer timer;
  private final Set<EntryKey> planned = ConcurrentHashMap.newKeySet();

  /** The last merge of each bucket, so that not every call copies a large collection again. */
  private final AtomicReferenceArray<Merged> merged = new AtomicReferenceArray<>(BucketId.COUNT);

  private record Merged(EntryKey name, Bucket memory) {
    boolean is(EntryKey otherName, Bucket otherMemory) {
      return name.equals(otherName) && memory.isSameObject(otherMemory);
    }
  }

  DurableNameMerger(Replica replica) {
    this.replica = replica;
    this.timer = new CoarseTimer(replica.scheduler(), DELAY);
  }

  /** Merges the values that a name has in memory. Idempotent. */
  void merge(EntryKey name) {
    int home = BucketId.of(name.name(), false).index();
    merge(name, home);
    if (replica.spread().namesAt(false, home).contains(name)) {
      replica.spread().partsOf(name, false, home).forEach(part -> merge(name, part));
    }
  }

  private void merge(EntryKey name, int index) {
    Bucket memory = replica.bucketOf(new Replica.Location(name.name(), false, index));
    Merged last = merged.get(index);
    if (!memory.containsName(name) || (last != null && last.is(name, memory))) {
      return;
    }
    replica
        .slot(new BucketId(true, index).ordinal())
        .ifPresent(disk ->
            store(
                disk,
                memory
                    .copyWithNewDots(name)
                    .withContext(movedCounts(name, memory, disk.bucket()))));
    merged.set(index, new Merged(name, memory));
  }

  /** Returns the dots of the copied counts that have since become part of others in memory. */
  private static CausalContext movedCounts(EntryKey name, Bucket memory, Bucket disk) {
    // The dots of counts that are still in memory are included, but the copy has their writes.
    return CausalContext.ofDots(
        disk.get(name).filter(_ -> DeltaBuilder.isCounter(name)).stream()
            .flatMap(store -> store.writes().stream())
            .map(DotStore.Write::dot)
            .filter(dot -> memory.context().contains(new Dot(~dot.replica(), dot.number())))
            .toList());
  }

  private void store(BucketSlot disk, Bucket copy) {
    Bucket before = disk.bucket();
    if (!disk.join(copy).isSameObject(before)) {
      var _ = replica.propagate(disk, copy);
    }
  }

  /** Finds names that are both in memory and on disk, and schedules their merge. Does not block. */
  void onBucketChanged(BucketId id, Bucket news) {
    Bucket other = replica.bucketBeside(id);
    if (other.size() == 0) {
      return;
    }
    news.forEachName(name -> {
      if (other.containsName(name) && planned.add(name)) {
        timer.run(() -> replica.executor().execute(() -> mergePlanned(name)));
      }
    });
  }

  private void mergePlanned(EntryKey name) {
    planned.remove(name);
    if (replica.bucketOf(name.name(), true).kindOf(name.name(), replica.nowMillis()) != 0) {
      merge(name);
    }
  }
}
