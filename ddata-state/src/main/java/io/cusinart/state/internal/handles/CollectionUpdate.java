package io.cusinart.state.internal.handles;

import io.cusinart.api.state.StateKind;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.LastWriterWins;
import io.cusinart.state.internal.handles.CollectionHandle.Stored;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the difference that one update makes to a set or map, including the objects that its
 * function changes in place. Not thread-safe.
 *
 * @param <K> the elements of a set, or the keys of a map
 */
final class CollectionUpdate<K> {

  /** An entry that was read. The value is null in a set. */
  private record Read<K>(
      Stored stored, DecodedValue<K> element, @Nullable DecodedValue<Object> value) {}

  private final ValueCodec values;
  private final List<Read<K>> read = new ArrayList<>();
  private final ValueUpdate update;

  /** The entries whose elements the function has neither removed nor modified. */
  private final Map<K, Read<K>> remaining = new HashMap<>();

  private final List<ElementChanges.Removal> removals = new ArrayList<>();
  private final List<ElementChanges.Put> puts = new ArrayList<>();

  /** Decodes the entries of a collection. */
  CollectionUpdate(HandleContext context, Map<Integer, Bucket> parts) {
    this.values = context.values();
    var entries = new LinkedHashMap<K, Read<K>>();
    CollectionHandle.forEachStored(
        context,
        parts,
        stored -> {
          var element = new DecodedValue<K>(values, stored.element(), null);
          entries.merge(
              element.value(), new Read<>(stored, element, null), CollectionUpdate::latestOf);
        });
    var decoded = new ArrayList<DecodedValue<?>>();
    for (Read<K> each : entries.values()) {
      decoded.add(each.element);
      if (context.kind() == StateKind.OR_MAP) {
        var value = new DecodedValue<Object>(values, each.stored.value(), each.stored.element());
        decoded.add(value);
        read.add(new Read<>(each.stored, each.element, value));
      } else {
        read.add(each);
      }
    }
    this.update = new ValueUpdate(values, context.name(), decoded);
  }

  private static <K> Read<K> latestOf(Read<K> one, Read<K> other) {
    Stored both = one.stored.with(other.stored);
    return new Read<>(
        both, both.element().equals(one.stored.element()) ? one.element : other.element, null);
  }

  /** Returns the argument for the function of a set. */
  Set<K> asSet() {
    var set = LinkedHashSet.<K>newLinkedHashSet(read.size());
    read.forEach(each -> set.add(each.element.value()));
    return Collections.unmodifiableSet(set);
  }

  /** Returns the argument for the function of a map. */
  @SuppressWarnings("unchecked") // The programs that use a name must agree on its type.
  <V> Map<K, V> asMap() {
    var map = LinkedHashMap.<K, V>newLinkedHashMap(read.size());
    read.forEach(
        each -> map.put(each.element.value(), (V) Objects.requireNonNull(each.value).value()));
    return Collections.unmodifiableMap(map);
  }

  ElementChanges<Set<K>> changesTo(Set<K> after) {
    retain(after);
    after.stream().filter(each -> !remaining.containsKey(each)).forEach(each -> add(each, null));
    update.finish();
    return new ElementChanges<>(after, removals, puts);
  }

  <V> ElementChanges<Map<K, V>> changesTo(Map<K, V> after) {
    retain(after.keySet());
    after.forEach((key, value) -> {
      Objects.requireNonNull(value, "value");
      Read<K> entry = remaining.get(key);
      if (entry == null) {
        add(key, value);
      } else if (Objects.requireNonNull(entry.value).isReplacedBy(value)) {
        replace(entry, value);
      }
    });
    update.finish();
    return new ElementChanges<>(after, removals, puts);
  }

  private void retain(Set<K> elements) {
    for (Read<K> each : read) {
      if (!each.element.isModified() && elements.contains(each.element.value())) {
        remaining.put(each.element.value(), each);
      } else {
        remove(each.stored);
        update.discard(each.element);
        if (each.value != null) {
          update.discard(each.value);
        }
      }
    }
  }

  private void add(K element, @Nullable Object value) {
    long tag = ElementHash.tagOf(element);
    EncodedValue encoded = update.writeElement(element, tag);
    if (value == null) {
      puts.add(new ElementChanges.Put(encoded, tag, EncodedValue.EMPTY));
    } else {
      put(encoded, tag, value);
    }
  }

  private void replace(Read<K> entry, Object value) {
    Stored stored = entry.stored;
    update.discard(Objects.requireNonNull(entry.value));
    for (Stored older = stored.older(); older != null; older = older.older()) {
      if (!older.element().equals(stored.element())) {
        String reason = "two keys are equal without it";
        update.erase(entry.element.unknown(), reason);
        update.erase(new DecodedValue<K>(values, older.element(), null).unknown(), reason);
      }
    }
    remove(stored.older());
    // A key with unknown components stays under the hash that includes them.
    long tag =
        entry.element.unknown().isEmpty()
            ? ElementHash.tagOf(entry.element.value())
            : ElementTag.fromText(LastWriterWins.written(stored.latest()).node());
    put(stored.element(), tag, value);
  }

  private void put(EncodedValue key, long tag, Object value) {
    update.write(value, key, bytes -> puts.add(new ElementChanges.Put(key, tag, bytes)));
  }

  private void remove(@Nullable Stored first) {
    for (Stored each = first; each != null; each = each.older()) {
      List<Dot> dots = each.store().writes().stream().map(DotStore.Write::dot).toList();
      removals.add(new ElementChanges.Removal(each.part(), each.element(), dots));
    }
  }
}
