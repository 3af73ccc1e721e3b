package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.SpreadCollections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The {@linkplain ElementAlias aliases} in one set or map, for one build. It decodes each write
 * once and compares the hashes, so it notices an edit in any code that a constructor calls.
 * Thread-safe.
 */
public final class AliasIndex {
  /** An alias in a bucket. It may have been removed since. */
  private record Entry(int part, ElementAlias alias) {}

  /** The aliases and the checked writes of one bucket. */
  private static final class Part {
    private final Map<Entry, Integer> objectHashes = new HashMap<>();
    private CausalContext checked = CausalContext.NONE;
  }

  private final EntryKey name;
  private final Map<Integer, Part> parts = new HashMap<>();
  private final Map<Integer, List<Entry>> byObjectHash = new ConcurrentHashMap<>();
  private final AliasScans scans = new AliasScans();
  private volatile long version = -1;

  AliasIndex(EntryKey name) {
    this.name = name;
  }

  /** Returns the schedule by which a client fills this index. */
  public AliasScans scans() {
    return scans;
  }

  public boolean isEmpty() {
    return byObjectHash.isEmpty();
  }

  /** Adds its aliases to a key that has an origin. */
  public ElementKey resolve(ElementKey key) {
    List<Entry> entries = byObjectHash.get(key.origin().orElseThrow().objectHash());
    // A constructor that changes its own results would give one key the entry of another.
    return key.withAliases(
        entries == null || !key.isEqual().test(key.encoded())
            ? List.of()
            : entries.stream()
                .map(Entry::alias)
                .filter(each -> key.matches(each.element()))
                .toList());
  }

  /** Checks what has changed in a worker's replica since the last call. */
  public void follow(
      SpreadCollections.Change last,
      int home,
      Supplier<IntStream> otherParts,
      IntFunction<Bucket> buckets,
      ValueCodec values) {
    if (last.version() <= version) {
      return;
    }
    synchronized (this) {
      if (version >= 0 && last.version() <= version + 1) {
        check(last.part(), buckets.apply(last.part()), values);
      } else {
        check(home, buckets.apply(home), values);
        otherParts.get().forEach(part -> check(part, buckets.apply(part), values));
      }
      version = Math.max(version, last.version());
    }
  }

  /** Checks the new writes of a bucket, and returns true if they include a new alias. */
  public synchronized boolean check(int index, Bucket bucket, ValueCodec values) {
    Part part = parts.computeIfAbsent(index, _ -> new Part());
    if (part.checked.equals(bucket.context())) {
      return false;
    }
    EntryRange range = EntryRange.of(bucket, name);
    if (part.objectHashes.size() > 2 * range.size()) {
      dropRemoved(part, bucket);
    }
    int before = part.objectHashes.size();
    bucket.forEachWrittenIn(
        bucket.context().minus(part.checked),
        (key, store) -> {
          if (key.hasSameNameAndKind(name)
              && ElementAlias.isPossible(store.tag())
              && isNew(store, part.checked)) {
            addIfNeeded(part, new Entry(index, new ElementAlias(key.field(), store.tag())), values);
          }
        });
    part.checked = bucket.context();
    return part.objectHashes.size() > before;
  }

  private static boolean isNew(DotStore store, CausalContext checked) {
    return !checked.contains(store.writes().getFirst().dot());
  }

  private void addIfNeeded(Part part, Entry entry, ValueCodec values) {
    Object element;
    try {
      element = values.decode(entry.alias.element());
    } catch (RuntimeFailure.Invalid _) { // This build cannot create an equal element either.
      return;
    }
    if (ElementAlias.isNeeded(entry.alias.tag(), ElementHash.tagOf(element))) {
      int hash = EncodedValue.hashOf(element);
      if (part.objectHashes.putIfAbsent(entry, hash) == null) {
        byObjectHash.merge(
            hash,
            List.of(entry),
            (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
      }
    }
  }

  private void dropRemoved(Part part, Bucket bucket) {
    Map.copyOf(part.objectHashes)
        .forEach((entry, hash) -> {
          if (bucket.get(name.withField(entry.alias.element())).isEmpty()) {
            part.objectHashes.remove(entry);
            byObjectHash.computeIfPresent(
                hash,
                (_, old) ->
                    old.size() == 1
                        ? null
                        : old.stream().filter(each -> !each.equals(entry)).toList());
          }
        });
  }
}
