package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.OverwrittenEntries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Removes from other buckets what the expired entries of one bucket have overwritten, which would
 * reappear if those were swept first. Not thread-safe.
 */
final class OverwriteSweep {
  private final Replica replica;
  private final BucketSlot slot;
  private final Map<BucketSlot, List<Dot>> overwritten = new HashMap<>();
  private boolean incomplete;

  OverwriteSweep(Replica replica, BucketSlot slot) {
    this.replica = replica;
    this.slot = slot;
  }

  /** Finds the overwritten entries. Called with the slot locked. */
  void find(long nowMillis) {
    var expired = new HashMap<EntryKey, Map<EntryKey, DotStore>>();
    slot.bucket()
        .forEach((key, entry) -> {
          if (key.isOfCollection() && entry.isExpired(nowMillis)) {
            expired
                .computeIfAbsent(new EntryKey(key.name(), key.kind()), _ -> new HashMap<>())
                .put(key, entry);
          }
        });
    expired.forEach(
        (name, entries) -> counterpartsOf(name).forEach(other -> findIn(other, name, entries)));
  }

  private List<BucketSlot> counterpartsOf(EntryKey name) {
    boolean durable = slot.id().durable();
    int home = BucketId.of(name.name(), durable).index();
    return (home == slot.id().index()
            ? replica.spread().partsOf(name, durable, home)
            : IntStream.of(home))
        .mapToObj(part -> replica.slots().get(new BucketId(durable, part).ordinal()))
        .toList();
  }

  private void findIn(BucketSlot other, EntryKey name, Map<EntryKey, DotStore> expired) {
    incomplete |= !other.opened().isDone();
    Bucket bucket = other.bucket();
    if (expired.size() < bucket.size()) {
      expired.forEach((key, entry) -> bucket.get(key).ifPresent(old -> compare(entry, other, old)));
    } else {
      bucket.forEachOf(
          name,
          (key, old) -> {
            DotStore entry = expired.get(key);
            if (entry != null) {
              compare(entry, other, old);
            }
          });
    }
  }

  private void compare(DotStore expired, BucketSlot other, DotStore old) {
    if (OverwrittenEntries.cutsShort(expired, old)) {
      old.writes()
          .forEach(
              each -> overwritten.computeIfAbsent(other, _ -> new ArrayList<>()).add(each.dot()));
    }
  }

  /** Returns true if the expired entries must stay until the next round. */
  boolean delaysSweep() {
    return incomplete || !overwritten.isEmpty();
  }

  /** Removes what was found, except from buckets that are locked. */
  void remove() {
    overwritten.forEach((other, dots) ->
        other.tryNow(() -> {
          Bucket removal = Bucket.EMPTY.withContext(CausalContext.ofDots(dots));
          other.join(removal);
          var _ = replica.propagate(other, removal);
        }));
  }
}
