package io.cusinart.state.internal.worker;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.crdt.internal.SpreadLayout;
import io.cusinart.state.internal.LastWriterWins;
import io.cusinart.state.internal.handles.ElementChanges;
import io.cusinart.state.internal.handles.ElementKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Decides into which buckets the changes of one call to a set or map go. Not thread-safe.
 *
 * <p>No node and no disk may have the removal of an old value without the new one. If a put finds
 * an entry in another bucket than its own, that entry therefore stays until all workers have the
 * new write, which gets a later time.
 */
final class ElementPlacement {

  /** The approximate encoded size of an entry without its element, value and tag. */
  private static final int ENTRY_BYTES = 40;

  /** The changes to one bucket. */
  static final class Part {
    private final List<Consumer<DeltaBuilder>> edits = new ArrayList<>();
    private final List<ElementChanges.Removal> overwritten = new ArrayList<>(0);
    private long bytes;
    private int entries;
    private boolean hashed = true;

    void applyTo(DeltaBuilder builder) {
      edits.forEach(each -> each.accept(builder));
    }

    /** Returns the removals from other buckets that must wait for these changes. */
    List<ElementChanges.Removal> overwritten() {
      return overwritten;
    }

    /** Returns the approximate growth of the encoded size. */
    long bytes() {
      return bytes;
    }

    long memoryBytes() {
      return bytes + (long) entries * Bucket.ENTRY_OVERHEAD_BYTES;
    }

    /** Returns false if an element that cannot be hashed is added. */
    boolean isHashed() {
      return hashed;
    }
  }

  private final EntryKey name;
  private final int home;
  private final IntFunction<Bucket> buckets;
  private final boolean spread;
  private final Map<Integer, Part> parts = new TreeMap<>();

  /**
   * Creates a placement without changes.
   *
   * @param spread if false, all puts go to the home bucket
   */
  ElementPlacement(EntryKey name, int home, IntFunction<Bucket> buckets, boolean spread) {
    this.name = name;
    this.home = home;
    this.buckets = buckets;
    this.spread = spread;
  }

  /** Returns the bucket for an element with this tag in a spread collection. */
  static int partOf(int home, long tag) {
    return tag == ElementTag.NONE ? home : SpreadLayout.partOf(home, ElementTag.hashOf(tag));
  }

  /**
   * Returns the buckets that may hold an element of a spread collection. The home comes first,
   * because a reader would otherwise miss an entry that is leaving it.
   */
  static List<Integer> partsOf(int home, ElementKey key) {
    int own = partOf(home, key.tag());
    if (key.aliases().isEmpty()) {
      return own == home ? List.of(home) : List.of(home, own);
    }
    return Stream.concat(
            Stream.of(home, own), key.aliases().stream().map(each -> partOf(home, each.tag())))
        .distinct()
        .toList();
  }

  Map<Integer, Part> parts() {
    return parts;
  }

  Part part(int index) {
    return parts.computeIfAbsent(index, _ -> new Part());
  }

  /** Returns true if the collection may keep these changes in its home bucket. */
  boolean fitsAtHome() {
    Part atHome = part(home);
    Bucket bucket = buckets.apply(home);
    long room = BucketLimit.HOME_BYTES - atHome.bytes;
    return atHome.bytes <= 0 || bucket.bytes() <= room || bucket.bytesOfCollection(name) <= room;
  }

  void remove(ElementChanges.Removal removal) {
    Part part = part(removal.part());
    part.edits.add(builder -> removal.applyTo(name, builder));
    buckets
        .apply(removal.part())
        .get(name.withField(removal.element()))
        .ifPresent(store -> {
          Written old = LastWriterWins.of(store);
          part.bytes -= bytesOf(removal.element(), old.value(), old.node());
          part.entries--;
        });
  }

  /** Adds an element, or replaces its value under the bytes and the hash of its first entry. */
  void put(ElementKey key, EncodedValue value) {
    List<Found> found = find(key);
    EntryKey at = found.isEmpty() ? name.withField(key.encoded()) : found.getFirst().key;
    long tag = key.tagOf(at.field());
    int target = spread ? targetOf(found, partOf(home, tag), value) : home;
    Part part = part(target);
    long earliestMillis = 0;
    for (Found each : found) {
      if (!each.key.equals(at)) {
        remove(each.removal());
      } else if (each.part == target) {
        part.entries--;
        part.bytes -= bytesOf(at.field(), each.latest().value(), ElementTag.toText(tag));
      } else {
        part.overwritten.add(each.removal());
      }
      if (each.part != target) {
        earliestMillis = Math.max(earliestMillis, each.latest().atMillis() + 1);
      } else if (target != home) {
        // The replaced write may outrank one at home that has not arrived here yet.
        earliestMillis = Math.max(earliestMillis, each.latest().atMillis());
      }
    }
    add(part, at, tag, value, earliestMillis);
  }

  private int targetOf(List<Found> found, int hashed, EncodedValue value) {
    return !found.isEmpty()
            && found.stream().allMatch(each -> each.part == home)
            && found.getFirst().latest().value().size() >= value.size()
        ? home
        : hashed;
  }

  private static void add(
      Part part, EntryKey at, long tag, EncodedValue value, long earliestMillis) {
    String text = ElementTag.toText(tag);
    part.hashed &= tag != ElementTag.NONE;
    part.entries++;
    part.bytes += bytesOf(at.field(), value, text);
    part.edits.add(builder -> {
      DeltaBuilder.Author author = builder.author();
      builder.put(
          at,
          new Written(
              value, Math.max(author.nowMillis(), earliestMillis), text, author.expiresAtMillis()));
    });
  }

  private static int bytesOf(EncodedValue element, EncodedValue value, String tag) {
    return ENTRY_BYTES + element.size() + value.size() + tag.length();
  }

  /** An entry of an element, with the index of its bucket. */
  private record Found(int part, EntryKey key, DotStore store) {
    static final Comparator<Found> LATEST_FIRST =
        Comparator.comparing(
            each -> LastWriterWins.latest(each.store.writes()), LastWriterWins.BY_TIME);

    Written latest() {
      return LastWriterWins.of(store);
    }

    ElementChanges.Removal removal() {
      return new ElementChanges.Removal(
          part, key.field(), store.writes().stream().map(DotStore.Write::dot).toList());
    }
  }

  /** Returns the entries of an element. In a spread collection, the latest comes first. */
  private List<Found> find(ElementKey key) {
    var found = new ArrayList<Found>(1);
    for (int part : spread ? partsOf(home, key) : List.of(home)) {
      Bucket bucket = buckets.apply(part);
      for (EntryKey each : (spread ? key.byHashAlone() : key).equalKeys(name, bucket, _ -> {})) {
        found.add(new Found(part, each, bucket.get(each).orElseThrow()));
      }
    }
    if (spread) {
      found.sort(Found.LATEST_FIRST);
    }
    return found;
  }
}
