package io.cusinart.state;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.crdt.internal.SpreadLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides into which buckets the changes of one call to a set or map go. Not thread-safe.
 *
 * <p>A put changes one bucket only, so that no node and no disk ever has the removal of the old
 * value without the new one. If the element also has an entry in its other bucket, that entry
 * stays, and the new write gets a later time.
 */
final class ElementPlacement {

  /** The approximate encoded size of an entry without its element, value and tag. */
  private static final int ENTRY_BYTES = 40;

  /** The changes to one bucket. */
  static final class Part {
    private final List<Consumer<DeltaBuilder>> edits = new ArrayList<>();
    private long bytes;
    private int entries;
    private boolean hashed = true;

    void applyTo(DeltaBuilder builder) {
      edits.forEach(each -> each.accept(builder));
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

  /** Returns the bucket for an element of a spread collection. */
  static int partOf(int home, ElementKey key) {
    return key.tag() == ElementTag.NONE
        ? home
        : SpreadLayout.partOf(home, ElementTag.hashOf(key.tag()));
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
    return atHome.bytes <= 0
        || bucket.bytes() <= room
        || EntryRange.of(bucket, name).bytes() <= room;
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

  void put(ElementKey key, EncodedValue value) {
    Found atHome = find(key, home);
    int hashed = spread ? partOf(home, key) : home;
    Found target = atHome;
    long earliest = 0;
    if (hashed != home) {
      Found away = find(key, hashed);
      if (away.latest != null
          || atHome.latest == null
          || atHome.latest.value().size() < value.size()) {
        target = away;
        earliest = atHome.latest == null ? 0 : atHome.latest.atMillis() + 1;
      }
    }
    put(key, value, target, earliest);
  }

  private void put(ElementKey key, EncodedValue value, Found target, long earliestMillis) {
    String tag = ElementTag.toText(key.tag());
    Part part = part(target.part);
    part.hashed &= key.tag() != ElementTag.NONE;
    part.entries += target.latest == null ? 1 : 0;
    part.bytes +=
        target.latest == null
            ? bytesOf(key.encoded(), value, tag)
            : value.size() - target.latest.value().size();
    List<EntryKey> equal = target.keys;
    EntryKey at = equal.isEmpty() ? name.withField(key.encoded()) : equal.getFirst();
    part.edits.add(builder -> {
      DeltaBuilder.Author author = builder.author();
      for (int i = 1; i < equal.size(); i++) {
        builder.remove(equal.get(i));
      }
      builder.put(
          at,
          new Written(
              value, Math.max(author.nowMillis(), earliestMillis), tag, author.expiresAtMillis()));
    });
  }

  private static int bytesOf(EncodedValue element, EncodedValue value, String tag) {
    return ENTRY_BYTES + element.size() + value.size() + tag.length();
  }

  /** The entries of an element in one bucket, and the latest of their writes. */
  private record Found(int part, List<EntryKey> keys, @Nullable Written latest) {}

  private Found find(ElementKey key, int part) {
    Bucket bucket = buckets.apply(part);
    List<EntryKey> keys = (spread ? key.byHashAlone() : key).equalKeys(name, bucket, _ -> {});
    Written latest = null;
    for (EntryKey each : keys) {
      Written written = LastWriterWins.of(bucket.get(each).orElseThrow());
      latest = latest == null || written.atMillis() > latest.atMillis() ? written : latest;
    }
    return new Found(part, keys, latest);
  }
}
