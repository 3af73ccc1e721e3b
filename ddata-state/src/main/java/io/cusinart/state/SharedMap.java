package io.cusinart.state;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORMap;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.EncodedValue;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A map with an entry for each key, of which the latest value wins. Thread-safe. */
final class SharedMap<K, V> extends Handle<Map<K, V>> implements ORMap<K, V> {

  SharedMap(HandleContext context) {
    super(context);
  }

  @Override
  public SharedMap<K, V> at(Consistency consistency) {
    return new SharedMap<>(context.withLevel(consistency));
  }

  @Override
  Map<K, V> value(Bucket bucket) {
    var latest = new LinkedHashMap<K, Write>();
    context.forEach(
        bucket,
        (entryKey, store) ->
            latest.merge(
                context.values().decode(entryKey.field()),
                LastWriterWins.latest(store.writes()),
                (one, other) -> LastWriterWins.latest(List.of(one, other))));
    var entries = new LinkedHashMap<K, V>();
    latest.forEach((key, write) -> entries.put(key, valueOf(write)));
    return Collections.unmodifiableMap(entries);
  }

  private V valueOf(Write write) {
    return context.values().decode(LastWriterWins.written(write).value());
  }

  private ElementKey elementKey(K key) {
    return ElementKey.of(context, key);
  }

  @Override
  void write(DeltaBuilder builder, Map<K, V> before, Map<K, V> after) {
    before.keySet().stream()
        .filter(key -> !after.containsKey(key))
        .forEach(key -> elementKey(key).remove(builder));
    after.forEach((key, value) -> {
      if (!value.equals(before.get(key))) {
        elementKey(key).put(builder, context.values().encode(value));
      }
    });
  }

  @Override
  public CompletionStage<Void> put(K key, V value) {
    return change(() -> {
      ElementKey at = elementKey(key);
      EncodedValue bytes = context.values().encode(value);
      return builder -> at.put(builder, bytes);
    });
  }

  @Override
  public CompletionStage<Void> remove(K key) {
    return change(() -> elementKey(key)::remove);
  }

  @Override
  public CompletionStage<Optional<V>> get(K key) {
    return context.read(bucket -> {
      List<Write> writes = elementKey(key).writesIn(bucket);
      return writes.isEmpty()
          ? Optional.empty()
          : Optional.of(valueOf(LastWriterWins.latest(writes)));
    });
  }
}
