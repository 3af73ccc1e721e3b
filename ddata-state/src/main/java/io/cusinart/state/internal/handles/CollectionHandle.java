package io.cusinart.state.internal.handles;

import io.cusinart.api.state.Replicated;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.internal.LastWriterWins;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The base class of sets and maps, whose entries may lie in many buckets. Thread-safe.
 *
 * @param <K> the elements of a set, or the keys of a map
 * @param <V> the value as read by users
 */
public abstract class CollectionHandle<K, V> implements Replicated<V> {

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

    EncodedValue value() {
      return LastWriterWins.written(latest()).value();
    }

    /** Returns this chain with another entry, the latest one first. */
    Stored with(Stored one) {
      return LastWriterWins.BY_TIME.compare(one.latest(), latest()) < 0
          ? new Stored(one.part, one.element, one.store, this)
          : new Stored(part, element, store, older == null ? one : older.with(one));
    }
  }

  public final HandleContext context;

  CollectionHandle(HandleContext context) {
    this.context = context;
  }

  /** Returns the value that consists of these entries. */
  abstract V valueOf(Map<K, Stored> entries);

  static void forEachStored(
      HandleContext context, Map<Integer, Bucket> parts, Consumer<Stored> each) {
    parts.forEach((part, bucket) ->
        context.forEach(
            bucket, (key, store) -> each.accept(new Stored(part, key.field(), store, null))));
  }

  private Map<K, Stored> entriesOf(Map<Integer, Bucket> parts) {
    var entries = new LinkedHashMap<K, Stored>();
    forEachStored(
        context,
        parts,
        each -> entries.merge(context.values().decode(each.element()), each, Stored::with));
    return entries;
  }

  /** Makes a call for one element. The stage fails if the element cannot be encoded. */
  final <R> CompletionStage<R> withKey(K element, Function<ElementKey, CompletionStage<R>> call) {
    return Handle.staged(
        () -> call.apply(detach(element, ElementKey.forLookup(context.values(), element))));
  }

  /** Makes a call that stores an element. The stage fails if the element cannot be encoded. */
  final <R> CompletionStage<R> withNewKey(
      K element, Function<ElementKey, CompletionStage<R>> call) {
    return Handle.staged(
        () -> call.apply(detach(element, ElementKey.of(context.values(), element))));
  }

  /**
   * Candidates may be compared after the call has returned and the caller has changed its object.
   */
  private ElementKey detach(K element, ElementKey key) {
    ValueCodec values = context.values();
    if (ImmutableValues.isImmutable(element)) {
      return key;
    }
    var ofCopy = new AtomicReference<@Nullable ElementKey>();
    return key.withComparison(other -> {
      ElementKey copy = ofCopy.get();
      if (copy == null) {
        copy = ElementKey.forLookup(values, values.decode(key.encoded()));
        ofCopy.set(copy);
      }
      return copy.isEqual().test(other);
    });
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
    return context.watch(() -> withKey(element, context::remove));
  }

  @Override
  public final Flow.Publisher<V> changes() {
    return new CopyingPublisher<>(
        context.changesOfParts(
            parts -> new CopyingPublisher.Snapshot<>(() -> valueOf(entriesOf(parts)))));
  }

  @Override
  public final CompletionStage<Void> delete() {
    return context.watch(() -> context.delete().thenAccept(_ -> {}));
  }
}
