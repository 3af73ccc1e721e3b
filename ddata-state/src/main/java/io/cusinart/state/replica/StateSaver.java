package io.cusinart.state.replica;

import io.cusinart.api.state.StateManager;
import io.cusinart.core.services.Scheduler;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EntryKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Saves the buckets that are not durable in the background, so that they outlive a restart of all
 * workers. Thread-safe.
 *
 * <p>A bucket is saved with its causal context, and is merged like that of any other replica. An
 * old copy therefore brings back nothing that was removed in the meantime.
 */
final class StateSaver {

  /** The pause between two rounds. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The pause after a round that has failed. The next one encodes all unsaved changes again. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private static final EntryKey FIRST_MEMORY_ONLY =
      new EntryKey(StateManager.MEMORY_ONLY, Integer.MIN_VALUE);

  private final Replica replica;
  private final Scheduler scheduler;
  private final SavedBuckets disk;

  /** The version of each bucket that the disk was last given. Guarded by this saver. */
  private final Bucket[] given = new Bucket[BucketId.COUNT];

  private boolean closed;
  private volatile Optional<String> refusal = Optional.empty();

  private StateSaver(Replica replica, Scheduler scheduler, SavedBuckets.Factory disks) {
    this.replica = replica;
    this.scheduler = scheduler;
    Arrays.fill(given, Bucket.EMPTY);
    this.disk =
        disks.open(
            (id, bucket) -> given[id.index()] = replica.slots().get(id.index()).join(bucket));
  }

  /** Merges the saved buckets into a replica that is not in use yet, and starts to save. Blocks. */
  static StateSaver start(Replica replica, Scheduler scheduler, SavedBuckets.Factory disks) {
    var saver = new StateSaver(replica, scheduler, disks);
    if (!replica.slots().stream().allMatch(BucketSlot::isEmpty)) {
      // The other workers may lack these writes, which are in no delta.
      replica.log().addGap();
    }
    saver.planRound();
    return saver;
  }

  private void planRound() {
    var _ = scheduler.after(refusal.isEmpty() ? INTERVAL : RETRY_INTERVAL, this::runRound);
  }

  private synchronized void runRound() {
    if (!closed) {
      var _ = saveChanges().thenRun(this::planRound);
    }
  }

  /** Starts to save the buckets that have changed. Does not wait for the disk. */
  synchronized void saveNow() {
    if (!closed) {
      var _ = saveChanges();
    }
  }

  private CompletionStage<Void> saveChanges() {
    var changed = new LinkedHashMap<BucketId, Bucket>();
    for (BucketSlot slot : replica.slots().subList(0, BucketId.COUNT)) {
      Bucket bucket = slot.bucket();
      if (!bucket.isSameObject(given[slot.id().index()])) {
        given[slot.id().index()] = bucket;
        changed.put(slot.id(), bucket);
      }
    }
    changed.replaceAll((_, bucket) -> withoutMemoryOnly(bucket));
    changed.values().removeIf(Bucket.EMPTY::equals);
    return disk.save(changed).thenAccept(this::onSaved);
  }

  private synchronized void onSaved(Optional<String> outcome) {
    refusal = outcome;
    if (outcome.isPresent()) {
      // The disk skips the buckets that it has.
      Arrays.fill(given, Bucket.EMPTY);
    }
  }

  /**
   * Leaves out the names that are kept only in memory. Their dots leave the causal context too, or
   * the next run would remove these writes from the other workers.
   */
  private static Bucket withoutMemoryOnly(Bucket bucket) {
    int first = bucket.ceilingIndexOf(FIRST_MEMORY_ONLY);
    if (first == bucket.size() || !isMemoryOnly(bucket.keyAt(first))) {
      return bucket;
    }
    var keys = new ArrayList<EntryKey>();
    var stores = new ArrayList<DotStore>();
    var omitted = new ArrayList<Dot>();
    bucket.forEach((key, store) -> {
      if (isMemoryOnly(key)) {
        store.writes().forEach(write -> omitted.add(write.dot()));
      } else {
        keys.add(key);
        stores.add(store);
      }
    });
    return Bucket.checked(keys, stores, bucket.context().minus(CausalContext.ofDots(omitted)));
  }

  private static boolean isMemoryOnly(EntryKey key) {
    return key.name().startsWith(StateManager.MEMORY_ONLY);
  }

  /** Returns the reason why changes are not being saved; empty if they are. */
  Optional<String> findObstacle() {
    return disk.findObstacle().or(() -> refusal);
  }

  /** Saves the last changes, and releases the disk. Blocks for at most 10 s. Idempotent. */
  void close() {
    synchronized (this) {
      saveNow();
      closed = true;
    }
    disk.close();
  }
}
