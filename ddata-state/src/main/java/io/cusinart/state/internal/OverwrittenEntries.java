package io.cusinart.state.internal;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EntryKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The rule for an element of a spread collection that has entries in two buckets: the later one
 * decides, even after it has expired. Stateless.
 */
public final class OverwrittenEntries {
  private static final Comparator<Write> BY_TIME =
      Comparator.comparingLong((Write each) -> ((Written) each.content()).atMillis())
          .thenComparing(Write::dot);

  private OverwrittenEntries() {}

  /** Returns true if an entry overwrites one of the same element, but expires before it. */
  public static boolean cutsShort(DotStore entry, DotStore other) {
    return expiryOf(entry) < expiryOf(other) && BY_TIME.compare(latest(entry), latest(other)) > 0;
  }

  private static Write latest(DotStore entry) {
    return Collections.max(entry.writes(), BY_TIME);
  }

  private static long expiryOf(DotStore entry) {
    long last = 0;
    for (Write write : entry.writes()) {
      long expiry = write.content().expiresAtMillis();
      last = Math.max(last, expiry == 0 ? Long.MAX_VALUE : expiry);
    }
    return last;
  }

  /**
   * Returns the buckets of a collection for reading only. An entry that was cut short has the
   * content of the later one, so that the result is right at any time. It keeps its dots, by which
   * an update removes it.
   */
  public static Map<Integer, Bucket> hide(EntryKey name, int home, Map<Integer, Bucket> parts) {
    if (parts.size() < 2) {
      return parts;
    }
    var visible = new TreeMap<>(parts);
    if (parts.values().stream().allMatch(each -> each.elementTraits().permanent())) {
      return visible;
    }
    var atHome = new HashMap<EntryKey, DotStore>();
    parts.getOrDefault(home, Bucket.EMPTY).forEachOf(name, atHome::put);
    boolean homeExpires = atHome.values().stream().anyMatch(OverwrittenEntries::expires);
    var winners = new HashMap<Integer, Map<EntryKey, DotStore>>();
    parts.forEach((part, bucket) ->
        bucket.forEachOf(
            name,
            (key, entry) -> {
              DotStore other = homeExpires || expires(entry) ? atHome.get(key) : null;
              if (other != null && cutsShort(entry, other)) {
                winners.computeIfAbsent(home, _ -> new HashMap<>()).put(key, entry);
              } else if (other != null && cutsShort(other, entry)) {
                winners.computeIfAbsent(part, _ -> new HashMap<>()).put(key, other);
              }
            }));
    winners.forEach((part, entries) ->
        visible.computeIfPresent(part, (_, bucket) -> withContents(bucket, entries)));
    return visible;
  }

  private static boolean expires(DotStore entry) {
    return expiryOf(entry) != Long.MAX_VALUE;
  }

  private static Bucket withContents(Bucket bucket, Map<EntryKey, DotStore> winners) {
    var keys = new ArrayList<EntryKey>();
    var entries = new ArrayList<DotStore>();
    bucket.forEach((key, entry) -> {
      DotStore winner = winners.get(key);
      keys.add(key);
      entries.add(winner == null ? entry : withContent(entry, winner));
    });
    return Bucket.checked(keys, entries, bucket.context());
  }

  private static DotStore withContent(DotStore entry, DotStore winner) {
    return new DotStore(
        entry.writes().stream()
            .map(each -> new Write(each.dot(), latest(winner).content()))
            .toList());
  }
}
