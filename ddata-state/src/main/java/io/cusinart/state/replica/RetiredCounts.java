package io.cusinart.state.replica;

import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.CausalContext.Range;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.DotValue.Count;
import io.cusinart.state.crdt.EntryKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The counts of earlier runs of this replica, and those that workers have passed to it when they
 * left. Thread-safe.
 *
 * <p>Such a count no longer grows and has one owner, which may therefore fold those of a counter
 * into one. They are not added to the owner's own count: one of its later deltas could overtake the
 * removal of the folded counts, and would then count them twice.
 */
final class RetiredCounts {

  /** The time for which a deletion that was concurrent with a fold is expected. */
  private static final long RETENTION_MILLIS = 60_000;

  /** The counts that were folded, by their keys. The sum has the dot of the first. */
  private record Folds(long atMillis, Map<EntryKey, List<Write>> parts) {}

  private final Replica replica;
  private final Map<BucketSlot, Folds> folds = new ConcurrentHashMap<>();
  private volatile CausalContext owned = CausalContext.NONE;

  /** The last dot of the earlier runs whose counts are final in a bucket. */
  private final Map<BucketSlot, Dot> earlierRuns = new ConcurrentHashMap<>();

  private boolean unfolded;
  private boolean closed;
  private boolean includesOwn;

  RetiredCounts(Replica replica) {
    this.replica = replica;
  }

  boolean owns(BucketSlot slot, Dot dot) {
    Dot last = earlierRuns.get(slot);
    return owned.contains(dot)
        || (last != null && dot.replica() == last.replica() && dot.number() <= last.number());
  }

  /** Takes over the counts of this replica up to a dot, whose final values the bucket has. */
  synchronized void inheritEarlierRuns(BucketSlot slot, Dot last) {
    earlierRuns.put(slot, last);
    unfolded = true;
    slot.sweepAt(0);
  }

  /** Takes over counts whose final values this replica has; returns false if it is closed. */
  synchronized boolean inherit(CausalContext dots) {
    if (!closed) {
      owned = owned.union(dots);
      unfolded = true;
      replica.slots().forEach(each -> each.sweepAt(0));
    }
    return !closed;
  }

  /** Stops inheriting and folding. */
  synchronized void close() {
    closed = true;
  }

  /**
   * Records that no later run will have the id of this replica, so that its counts are passed too.
   */
  synchronized void includeOwn() {
    includesOwn = true;
  }

  /**
   * Gives up the counts of a closed replica, and returns their dots. Those of earlier runs stay
   * with the next run, if there is one.
   */
  synchronized CausalContext release() {
    var ranges = new HashMap<Long, Range>();
    for (BucketSlot slot : replica.slots()) {
      DeltaBuilder view = replica.builderOf(slot);
      view.before()
          .forEach((key, store) -> {
            if (DeltaBuilder.isCounter(key)) {
              store.writes().stream()
                  .map(Write::dot)
                  .filter(
                      dot -> includesOwn ? owns(slot, dot) || view.isOwn(dot) : owned.contains(dot))
                  .forEach(dot ->
                      ranges.merge(
                          dot.replica(),
                          new Range(dot.replica(), dot.number(), dot.number()),
                          RetiredCounts::span));
            }
          });
    }
    owned = CausalContext.NONE;
    earlierRuns.clear();
    includesOwn = false;
    return CausalContext.of(List.copyOf(new TreeMap<>(ranges).values()));
  }

  private static Range span(Range one, Range other) {
    return new Range(
        one.replica(), Math.min(one.first(), other.first()), Math.max(one.last(), other.last()));
  }

  /**
   * Folds the new counts. All workers must be reachable, so that their deletions arrive in time.
   */
  synchronized void fold() {
    long now = replica.nowMillis();
    folds.values().removeIf(each -> now - each.atMillis() > RETENTION_MILLIS);
    if (unfolded && !closed) {
      unfolded = false;
      for (BucketSlot slot : replica.slots()) {
        unfolded |= !slot.tryNow(() -> fold(slot, now));
      }
      // A fold is not sent as a delta, which would be wrong on a worker that lacks an earlier fold.
      if (!folds.isEmpty()) {
        replica.log().addGap();
      }
    }
  }

  private void fold(BucketSlot slot, long nowMillis) {
    DeltaBuilder builder = replica.builderOf(slot);
    var folded = new HashMap<EntryKey, List<Write>>();
    builder
        .before()
        .forEach((key, store) -> {
          if (DeltaBuilder.isCounter(key) && !isCopiedToDisk(slot, key)) {
            List<Write> parts = partsOf(slot, store);
            if (parts.size() > 1 && builder.foldCounts(key, parts)) {
              folded.put(key, parts);
            }
          }
        });
    if (!folded.isEmpty()) {
      folds.put(slot, new Folds(nowMillis, folded));
      replica.merge(slot, builder.delta(), StateToken.NONE);
    }
  }

  /** The copies of {@link DurableNameMerger} would keep the parts beside their sum. */
  private boolean isCopiedToDisk(BucketSlot slot, EntryKey key) {
    return !slot.id().durable() && replica.bucketBeside(slot.id()).containsName(key);
  }

  /** Returns the counts to fold, the latest expiry first. All of them expire, or none. */
  private List<Write> partsOf(BucketSlot slot, DotStore store) {
    List<Write> all =
        store.writes().stream()
            .filter(each ->
                owns(slot, each.dot())
                    && each.content() instanceof Count count
                    && !count.isDeleted())
            .sorted(Comparator.comparingLong(each -> -each.content().expiresAtMillis()))
            .toList();
    List<Write> lasting =
        all.stream().filter(each -> each.content().expiresAtMillis() == 0).toList();
    return lasting.size() > 1 ? lasting : all.subList(0, all.size() - lasting.size());
  }

  /** Applies a deletion of folded counts to their sum. Called with the slot locked. */
  void onMerged(BucketSlot slot, Bucket news) {
    Folds recent = folds.get(slot);
    if (recent == null) {
      return;
    }
    news.forEach((key, store) -> {
      List<Write> parts = recent.parts().getOrDefault(key, List.of());
      List<Write> next = parts.stream().map(each -> withDeletions(each, store)).toList();
      if (!next.equals(parts)) {
        recent.parts().put(key, next);
        replica.maintain(
            slot,
            builder -> {
              builder.foldCounts(key, next);
              // The sum may include earlier folds, which a receiver may lack.
              builder.repeatRemovals();
            });
      }
    });
  }

  private static Write withDeletions(Write part, DotStore news) {
    var known = (Count) part.content();
    for (Write each : news.writes()) {
      // Higher totals are those of the sum.
      if (each.dot().equals(part.dot())
          && each.content() instanceof Count count
          && count.increments() <= known.increments()
          && count.decrements() <= known.decrements()) {
        return new Write(part.dot(), known.join(count));
      }
    }
    return part;
  }
}
