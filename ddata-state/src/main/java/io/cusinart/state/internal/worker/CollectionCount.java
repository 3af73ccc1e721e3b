package io.cusinart.state.internal.worker;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.handles.ElementCount;
import io.cusinart.state.internal.handles.ElementCount.Tagged;
import io.cusinart.state.internal.handles.EntryRange;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The count of a set or map at one time, with the share of each bucket. The next count reads only
 * the buckets that have changed or in which an entry has expired, or all if that is the home.
 * Immutable.
 */
final class CollectionCount {

  /**
   * The buckets of a collection.
   *
   * @param home must have been read before the others, so that no entry is missed that leaves it
   * @param others the indexes of the other buckets, in ascending order
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared, and boxing would be slower.
  record Parts(EntryKey name, Bucket home, int[] others, IntFunction<Bucket> buckets) {}

  private final EntryKey name;
  private final WeakReference<Bucket> home;
  private final long atMillis;
  private final long homeUntilMillis;
  private final @Nullable HomeElements atHome;

  /** By the index of the bucket. */
  private final @Nullable PartCount[] parts;

  private final int partCount;
  private final ElementCount result;

  /** Counts, with what still holds of an earlier count of any collection. */
  static CollectionCount of(Parts now, long nowMillis, @Nullable CollectionCount earlier) {
    if (earlier == null || !earlier.hasHomeOf(now, nowMillis)) {
      return new CollectionCount(now, nowMillis, null);
    }
    return earlier.hasOthersOf(now, nowMillis)
        ? earlier
        : new CollectionCount(now, nowMillis, earlier);
  }

  private CollectionCount(Parts now, long nowMillis, @Nullable CollectionCount sameHome) {
    EntryRange range = EntryRange.of(now.home(), now.name());
    this.name = now.name();
    this.home = new WeakReference<>(now.home());
    this.atMillis = nowMillis;
    this.homeUntilMillis =
        sameHome == null ? range.nextExpiry(nowMillis) : sameHome.homeUntilMillis;
    this.partCount = now.others().length;
    this.parts = new PartCount[partCount == 0 ? 0 : now.others()[partCount - 1] + 1];
    HomeElements elements = sameHome == null ? null : sameHome.atHome;
    for (int index : now.others()) {
      elements = elements == null ? new HomeElements(range) : elements;
      Bucket bucket = now.buckets().apply(index);
      PartCount known = sameHome == null ? null : sameHome.partOf(index, bucket, nowMillis);
      parts[index] =
          known == null
              ? PartCount.of(EntryRange.of(bucket, name), now.home(), elements, nowMillis)
              : known;
    }
    this.atHome = elements;
    this.result = sumOf(range, parts, nowMillis);
  }

  private static ElementCount sumOf(EntryRange home, @Nullable PartCount[] parts, long nowMillis) {
    int distinct = 0;
    var candidates = new ArrayList<Tagged>();
    var hidden = new HashSet<EncodedValue>();
    for (PartCount part : parts) {
      if (part != null) {
        distinct += part.distinct();
        part.candidates().forEach(candidates::add);
        part.hidden().forEach(hidden::add);
      }
    }
    if (home.isPlain()) {
      return ElementCount.of(distinct + home.size() - hidden.size(), List.of(), candidates);
    }
    var live = new ArrayList<Tagged>();
    home.forEachLive(
        nowMillis,
        (element, tag) -> {
          if (hidden.isEmpty() || !hidden.contains(element)) {
            live.add(new Tagged(element, tag));
          }
        });
    return ElementCount.of(distinct, live, candidates);
  }

  /** An entry that had expired is live again if the clock was set back. */
  private boolean hasHomeOf(Parts now, long nowMillis) {
    return home.refersTo(now.home())
        && name.equals(now.name())
        && atMillis <= nowMillis
        && nowMillis < homeUntilMillis;
  }

  private boolean hasOthersOf(Parts now, long nowMillis) {
    for (int index : now.others()) {
      if (partOf(index, now.buckets().apply(index), nowMillis) == null) {
        return false;
      }
    }
    return now.others().length == partCount;
  }

  private @Nullable PartCount partOf(int index, Bucket bucket, long nowMillis) {
    PartCount known = index < parts.length ? parts[index] : null;
    return known != null && known.holdsFor(bucket, nowMillis) ? known : null;
  }

  ElementCount result() {
    return result;
  }
}
