package io.cusinart.state.internal.handles;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORMap;
import io.cusinart.state.crdt.EncodedValue;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A map with an entry for each key, of which the latest value wins. Thread-safe. */
public final class SharedMap<K, V> extends CollectionHandle<K, Map<K, V>> implements ORMap<K, V> {

  SharedMap(HandleContext context) {
    super(context);
  }

  @Override
  public SharedMap<K, V> at(Consistency consistency) {
    return new SharedMap<>(context.withLevel(consistency));
  }

  @Override
  public Blocking<K, V> blocking() {
    return context
        .forBlockingCalls()
        .map(other -> new SharedMap<K, V>(other).blocking())
        .orElseGet(ORMap.super::blocking);
  }

  @Override
  Map<K, V> valueOf(Map<K, Stored> entries) {
    var map = new LinkedHashMap<K, V>();
    entries.forEach((key, stored) -> map.put(key, decode(stored.value())));
    return Collections.unmodifiableMap(map);
  }

  private V decode(EncodedValue value) {
    return context.values().decode(value);
  }

  @Override
  public CompletionStage<Map<K, V>> update(UnaryOperator<Map<K, V>> change) {
    return context.watch(() ->
        context.updateParts(parts -> {
          var update = new CollectionUpdate<K>(context, parts);
          return update.changesTo(change.apply(update.asMap()));
        }));
  }

  @Override
  public CompletionStage<Void> put(K key, V value) {
    return context.watch(
        () -> withNewKey(key, at -> context.put(at, context.values().encode(value))));
  }

  @Override
  public CompletionStage<Optional<V>> get(K key) {
    return withKey(key, at -> context.lookup(at, value -> value.map(this::decode)));
  }
}
