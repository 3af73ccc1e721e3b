package io.cusinart.state;

import io.cusinart.api.state.Replicated;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The base class of sets and maps, whose entries may lie in many buckets. Thread-safe.
 *
 * @param <K> the elements of a set, or the keys of a map
 * @param <V> the value as read by users
 */
abstract class CollectionHandle<K, V> implements Replicated<V> {

  /**
   * A live entry.
   *
   * @param part the index of its bucket
   * @param older the next entry of an equal element, whose latest write is earlier
   */
  record Stored(int part, EncodedValue element, DotStore store, @Nullable Stored older) {

    DotStore.Write latest() {
      return LastWriterWins.latest(store.writes());
    }

    /** Returns this chain with another entry, the latest one first. */
    private Stored with(Stored one) {
      return LastWriterWins.BY_TIME.compare(one.latest(), latest()) < 0
          ? new Stored(one.part, one.element, one.store, this)
          : new Stored(part, element, store, older == null ? one : older.with(one));
    }
  }

  final HandleContext context;

  CollectionHandle(HandleContext context) {
    this.context = context;
  }

  /** Returns the value that consists of these entries. */
  abstract V valueOf(Map<K, Stored> entries);

  abstract Set<K> elementsOf(V value);

  /** Performs an action for each element that is new or has a new value. */
  abstract void forEachPut(V before, V after, BiConsumer<K, EncodedValue> each);

  private Map<K, Stored> entriesOf(Map<Integer, Bucket> parts) {
    var entries = new LinkedHashMap<K, Stored>();
    parts.forEach((part, bucket) ->
        context.forEach(
            bucket,
            (key, store) ->
                entries.merge(
                    context.values().decode(key.field()),
                    new Stored(part, key.field(), store, null),
                    Stored::with)));
    return entries;
  }

  /** Makes a call for one element. The stage fails if the element cannot be encoded. */
  final <R> CompletionStage<R> withKey(K element, Function<ElementKey, CompletionStage<R>> call) {
    return Handle.staged(() -> call.apply(ElementKey.of(context.values(), element)));
  }

  @Override
  public final String name() {
    return context.name();
  }

  @Override
  public final CompletionStage<V> get() {
    return context.readParts(parts -> valueOf(entriesOf(parts)));
  }

  public final CompletionStage<Integer> size() {
    return context.count().thenApply(count -> count.size(context.values()));
  }

  public final CompletionStage<Void> remove(K element) {
    return withKey(element, context::remove);
  }

  @Override
  public final CompletionStage<V> update(UnaryOperator<V> change) {
    return context.updateParts(parts -> {
      Map<K, Stored> entries = entriesOf(parts);
      V before = valueOf(entries);
      return difference(entries, before, change.apply(before));
    });
  }

  private ElementChanges<V> difference(Map<K, Stored> entries, V before, V after) {
    var removals = new ArrayList<ElementChanges.Removal>();
    var puts = new ArrayList<ElementChanges.Put>();
    Set<K> kept = elementsOf(after);
    entries.forEach((element, stored) -> {
      if (!kept.contains(element)) {
        addRemovals(stored, removals);
      }
    });
    forEachPut(
        before,
        after,
        (element, value) -> {
          Stored stored = entries.get(element);
          EncodedValue encoded =
              stored == null ? context.values().encode(element) : stored.element();
          puts.add(new ElementChanges.Put(encoded, ElementHash.tagOf(element), value));
          addRemovals(stored == null ? null : stored.older(), removals);
        });
    return new ElementChanges<>(after, removals, puts);
  }

  private static void addRemovals(@Nullable Stored first, List<ElementChanges.Removal> removals) {
    for (Stored each = first; each != null; each = each.older()) {
      List<Dot> dots = each.store().writes().stream().map(DotStore.Write::dot).toList();
      removals.add(new ElementChanges.Removal(each.part(), each.element(), dots));
    }
  }

  @Override
  public final Flow.Publisher<V> changes() {
    return context.changesOfParts(parts -> valueOf(entriesOf(parts)));
  }

  @Override
  public final CompletionStage<Void> delete() {
    return context.delete().thenAccept(_ -> {});
  }
}
