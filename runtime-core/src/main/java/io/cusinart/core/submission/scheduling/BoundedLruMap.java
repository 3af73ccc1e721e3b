package io.cusinart.core.submission.scheduling;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A map with a maximum size. When it is full, the least recently used eighth of its entries is
 * removed. Any number of threads may read it while one thread writes.
 */
final class BoundedLruMap<K, V> {

  private static final int DROPPED_AT_ONCE = 8;

  private final Map<K, Slot<V>> slots = new ConcurrentHashMap<>();
  private final int limit;
  private long uses;

  BoundedLruMap(int limit) {
    this.limit = limit;
  }

  /** Returns the value or null. Does not count as a use. */
  @Nullable V get(K key) {
    Slot<V> slot = slots.get(key);
    return slot == null ? null : slot.value;
  }

  /** Returns the value, creating it if absent. Counts as a use. */
  V use(K key, Supplier<V> absent) {
    Slot<V> slot = slots.get(key);
    if (slot == null) {
      if (slots.size() >= limit) {
        dropOldest();
      }
      slot = new Slot<>(absent.get());
      slots.put(key, slot);
    }
    slot.used = uses++;
    return slot.value;
  }

  private void dropOldest() {
    slots.entrySet().stream()
        .sorted(Comparator.comparingLong(entry -> entry.getValue().used))
        .limit(Math.max(1, limit / DROPPED_AT_ONCE))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(slots::remove);
  }

  private static final class Slot<V> {
    final V value;
    long used;

    Slot(V value) {
      this.value = value;
    }
  }
}
