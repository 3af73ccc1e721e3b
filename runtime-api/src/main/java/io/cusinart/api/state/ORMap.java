package io.cusinart.api.state;

import io.cusinart.api.Stages;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A map. Of concurrent writes to the same key, the latest wins, by the clocks of the nodes. If a
 * key is put and removed concurrently, it stays. Keys are compared by {@code equals}.
 *
 * @param <K> the type of the keys, which must be serializable by the runtime
 * @param <V> the type of the values, which must be serializable by the runtime
 */
public interface ORMap<K, V> extends Replicated<Map<K, V>> {

  @Override
  ORMap<K, V> at(Consistency consistency);

  /** Associates a value with a key. */
  CompletionStage<Void> put(K key, V value);

  /** Removes a key. */
  CompletionStage<Void> remove(K key);

  /** Returns the value of a key; empty if there is none. */
  CompletionStage<Optional<V>> get(K key);

  /** Returns the number of entries. Unlike {@link #get()}, it does not copy them. */
  default CompletionStage<Integer> size() {
    return get().thenApply(Map::size);
  }

  @Override
  default Blocking<K, V> blocking() {
    return new Blocking<>(this);
  }

  /** The blocking view of a map. */
  final class Blocking<K, V> extends BlockingHandle<Map<K, V>> {

    private final ORMap<K, V> handle;

    private Blocking(ORMap<K, V> handle) {
      super(handle);
      this.handle = handle;
    }

    /** Associates a value with a key. */
    public void put(K key, V value) {
      Stages.join(handle.put(key, value));
    }

    /** Removes a key. */
    public void remove(K key) {
      Stages.join(handle.remove(key));
    }

    /** Returns the value of a key; empty if there is none. */
    public Optional<V> get(K key) {
      return Stages.join(handle.get(key));
    }

    /** Returns the number of entries. */
    public int size() {
      return Stages.join(handle.size());
    }
  }
}
