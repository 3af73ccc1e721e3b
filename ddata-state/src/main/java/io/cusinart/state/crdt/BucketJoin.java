package io.cusinart.state.crdt;

import io.cusinart.state.crdt.SortedPairs.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Merges and compares buckets. Not thread-safe. */
// Versions of a bucket share their unchanged entries, which are recognized without reading them.
@SuppressWarnings("ReferenceEquality")
final class BucketJoin {

  /** This many keys are changed one by one in a bucket of any size. */
  private static final int FEW_KEYS = 8;

  /** Changing one key costs about as much as walking through this many. */
  private static final int CHANGE_COST = 16;

  /** Receives a key with its writes in two buckets, of which one may be empty. */
  private interface Visitor {
    void visit(EntryKey key, DotStore own, DotStore theirs);
  }

  private final List<EntryKey> keys = new ArrayList<>();
  private final List<DotStore> stores = new ArrayList<>();
  private boolean changed;

  private BucketJoin() {}

  /** Returns true if handling this many keys one by one is cheaper than reading all entries. */
  static boolean areFew(int keys, Bucket bucket) {
    return keys <= Math.max(FEW_KEYS, bucket.size() / CHANGE_COST);
  }

  /** Like {@link #join}, but reads only the entries that a small delta concerns. */
  static Bucket joinDelta(Bucket one, Bucket delta) {
    BucketEntries entries = one.entries();
    long elsewhere = delta.context().countCommon(one.context());
    for (int i = 0; i < delta.size(); i++) {
      EntryKey key = delta.keyAt(i);
      int at = entries.ceilingIndexOf(key);
      DotStore own = entries.storeOf(key, at);
      DotStore joined = joinStores(one, own, delta, delta.storeAt(i));
      elsewhere -= own.countIn(delta.context());
      entries = joined == own ? entries : entries.withChange(at, key, own, joined);
    }
    // A dot that both contexts have, but not under the delta's keys, may remove another entry.
    if (elsewhere > 0) {
      List<EntryKey> holders = entries.keysOf(delta.context());
      holders.removeIf(key -> delta.get(key).isPresent());
      if (!areFew(holders.size(), one)) {
        return join(one, delta);
      }
      for (EntryKey key : holders) {
        int at = entries.ceilingIndexOf(key);
        DotStore own = entries.storeOf(key, at);
        DotStore left = own.without(delta.context());
        entries = left == own ? entries : entries.withChange(at, key, own, left);
      }
    }
    CausalContext all = one.context().union(delta.context());
    return entries == one.entries() && all == one.context() ? one : new Bucket(entries, all);
  }

  /** See {@link Bucket#join}. Walks through the entries of both buckets. */
  static Bucket join(Bucket one, Bucket other) {
    var result = new BucketJoin();
    visitKeys(
        one,
        other,
        false,
        (key, own, theirs) -> {
          DotStore joined = joinStores(one, own, other, theirs);
          result.changed |= joined != own;
          result.keep(key, joined);
        });
    return result.changed
        ? result.bucket(one.context().union(other.context()))
        : one.withContext(other.context());
  }

  /** Returns {@code own} itself if the join does not change it. */
  private static DotStore joinStores(Bucket one, DotStore own, Bucket other, DotStore theirs) {
    if (own == DotStore.EMPTY) {
      return theirs.without(one.context());
    }
    if (theirs == DotStore.EMPTY) {
      return own.without(other.context());
    }
    return own == theirs ? own : own.join(one.context(), theirs, other.context());
  }

  /**
   * Returns the writes of {@code one} that are missing in {@code other} or have different content
   * there, and a context with only their dots.
   */
  static Bucket minus(Bucket one, Bucket other) {
    var left = new BucketJoin();
    var dots = new ArrayList<Dot>();
    visitKeys(
        one,
        other,
        true,
        (key, own, theirs) -> {
          DotStore rest = own.isEmpty() || theirs.isEmpty() ? own : own.minus(theirs);
          left.keep(key, rest);
          rest.writes().forEach(each -> dots.add(each.dot()));
        });
    return left.bucket(CausalContext.ofDots(dots));
  }

  /** Passes a key of each name and kind whose entries are not the same objects in both buckets. */
  static void forEachChangedName(Bucket one, Bucket other, Consumer<EntryKey> each) {
    var last = new EntryKey[1];
    visitKeys(
        one,
        other,
        true,
        (key, _, _) -> {
          if (last[0] == null || !last[0].hasSameNameAndKind(key)) {
            each.accept(key);
          }
          last[0] = key;
        });
  }

  private static void visitKeys(Bucket one, Bucket other, boolean skipsShared, Visitor visitor) {
    Cursor<EntryKey, DotStore> own = one.entries().pairs().cursorAt(0);
    Cursor<EntryKey, DotStore> theirs = other.entries().pairs().cursorAt(0);
    while (true) {
      if (skipsShared) {
        own.skipShared(theirs);
      }
      if (!own.hasPair() && !theirs.hasPair()) {
        return;
      }
      int order = order(own, theirs);
      visitor.visit(
          order <= 0 ? own.key() : theirs.key(),
          order <= 0 ? own.value() : DotStore.EMPTY,
          order >= 0 ? theirs.value() : DotStore.EMPTY);
      if (order <= 0) {
        own.advance();
      }
      if (order >= 0) {
        theirs.advance();
      }
    }
  }

  /** Compares a key of each bucket. The end of a bucket follows all keys. */
  private static int order(Cursor<EntryKey, DotStore> own, Cursor<EntryKey, DotStore> theirs) {
    if (!own.hasPair()) {
      return 1;
    }
    if (!theirs.hasPair()) {
      return -1;
    }
    return own.key() == theirs.key() ? 0 : own.key().compareTo(theirs.key());
  }

  private void keep(EntryKey key, DotStore store) {
    if (!store.isEmpty()) {
      keys.add(key);
      stores.add(store);
    }
  }

  private Bucket bucket(CausalContext context) {
    return Bucket.of(keys, stores, context);
  }
}
