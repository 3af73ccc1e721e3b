package io.cusinart.state.crdt;

import io.cusinart.state.crdt.internal.ElementTag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The elements in a bucket that their bytes do not identify, ordered by collection, and then by the
 * shape and the hash of their {@link ElementTag}. Immutable.
 */
record TagIndex(SortedPairs<EntryKey, DotStore> pairs) {

  private record Ranked(EntryKey key, DotStore store, long rank) {}

  static TagIndex of(SortedPairs<EntryKey, DotStore> entries) {
    var all = new ArrayList<Ranked>();
    entries.forEach((key, store) -> {
      if (isIndexed(key, store)) {
        all.add(new Ranked(key, store, rankOf(store.tag())));
      }
    });
    all.sort(
        Comparator.comparing(Ranked::key, EntryKey::compareNameAndKind)
            .thenComparingLong(Ranked::rank));
    return new TagIndex(SortedPairs.of(all.size(), i -> all.get(i).key(), i -> all.get(i).store()));
  }

  private static boolean isIndexed(EntryKey key, DotStore store) {
    return key.isOfCollection() && !store.isEmpty() && !ElementTag.hasOneEncoding(store.tag());
  }

  /** Puts the shape of a tag before its hash. */
  private static long rankOf(long tag) {
    return Long.rotateLeft(tag, Integer.SIZE);
  }

  private static int compare(EntryKey key, DotStore store, EntryKey name, long tag) {
    int order = key.compareNameAndKind(name);
    return order != 0 ? order : Long.compare(rankOf(store.tag()), rankOf(tag));
  }

  private int indexOf(EntryKey key, long tag) {
    return pairs.countLeading((other, store) -> {
      int order = compare(other, store, key, tag);
      return (order != 0 ? order : other.field().compareTo(key.field())) < 0;
    });
  }

  /** Returns the index after a change of the writes under one key. */
  TagIndex withChange(EntryKey key, DotStore before, DotStore after) {
    TagIndex rest =
        isIndexed(key, before)
            ? new TagIndex(pairs.withoutPairAt(indexOf(key, before.tag())))
            : this;
    return isIndexed(key, after)
        ? new TagIndex(rest.pairs.withPairAt(rest.indexOf(key, after.tag()), key, after))
        : rest;
  }

  /** See {@link Bucket#candidatesFor}. */
  List<EntryKey> candidatesFor(EntryKey name, long tag) {
    var found = new ArrayList<EntryKey>();
    for (int shape : shapesOf(name)) {
      boolean anyHash =
          tag == ElementTag.NONE || shape == 0 || ElementTag.isEdited(tag, ElementTag.of(0, shape));
      long first = ElementTag.of(anyHash ? 0 : ElementTag.hashOf(tag), shape);
      addKeys(name, first, anyHash ? lastTagOf(shape) : first, Integer.MAX_VALUE, found);
    }
    found.sort(null);
    return found;
  }

  /** See {@link Bucket#sampleEdited}. */
  List<EntryKey> sampleEdited(EntryKey name, long tag, int most) {
    var found = new ArrayList<EntryKey>();
    for (int shape : shapesOf(name)) {
      if (ElementTag.isEdited(tag, ElementTag.of(0, shape))) {
        addKeys(name, ElementTag.of(0, shape), lastTagOf(shape), most, found);
      }
    }
    found.sort(null);
    return found.subList(0, Math.min(most, found.size()));
  }

  private static long lastTagOf(int shape) {
    return ElementTag.of(-1, shape);
  }

  private List<Integer> shapesOf(EntryKey name) {
    var shapes = new ArrayList<Integer>(1);
    int at = pairs.countLeading((key, _) -> key.compareNameAndKind(name) < 0);
    int end = pairs.countLeading((key, _) -> key.compareNameAndKind(name) <= 0);
    while (at < end) {
      int shape = (int) pairs.valueAt(at).tag();
      shapes.add(shape);
      at =
          shape == (int) pairs.valueAt(end - 1).tag()
              ? end
              : pairs.countLeading(
                  (key, store) -> compare(key, store, name, lastTagOf(shape)) <= 0);
    }
    return shapes;
  }

  private void addKeys(EntryKey name, long first, long last, int most, List<EntryKey> found) {
    var at = pairs.cursorAt(indexOf(name, first));
    for (int i = 0;
        i < most && at.hasPair() && compare(at.key(), at.value(), name, last) <= 0;
        i++) {
      found.add(at.key());
      at.advance();
    }
  }
}
