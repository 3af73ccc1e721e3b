package io.cusinart.core.shared;

import java.lang.ref.WeakReference;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The decoded shared values of a node, limited by their encoded size. Thread-safe.
 *
 * <p>One thread loads a value while the others that need it wait. The least recently used values
 * are evicted, but stay available until they are garbage-collected, so that a value that a running
 * task still refers to is not loaded a second time.
 */
final class ValueCache {
  /** A decoded value and its encoded size. */
  record Loaded(Object value, int bytes) {}

  /** A value as one codec has decoded it. Each shipped build has a codec of its own. */
  record Key(long id, Object codec) {}

  private static final class Slot {
    final String owner;
    final ReentrantLock loading = new ReentrantLock();
    volatile WeakReference<@Nullable Object> value = new WeakReference<>(null);
    volatile @Nullable Loaded retained;
    volatile long usedAtLoad;

    Slot(String owner) {
      this.owner = owner;
    }
  }

  private final Map<Key, Slot> slots = new ConcurrentHashMap<>();
  private final AtomicLong loads = new AtomicLong();
  private final long maxBytes;

  ValueCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns a value, or null if it must be loaded. */
  @Nullable Object find(Key key) {
    Slot slot = slots.get(key);
    if (slot == null) {
      return null;
    }
    // Tasks may call this in their innermost loop, so it writes only once between two loads.
    long now = loads.get();
    if (slot.usedAtLoad != now) {
      slot.usedAtLoad = now;
    }
    return slot.value.get();
  }

  /** Returns a value, and loads it unless another thread has. Blocks. A failure is not cached. */
  Object load(String owner, Key key, Supplier<Loaded> loader) throws InterruptedException {
    Slot slot = slots.computeIfAbsent(key, _ -> new Slot(owner));
    slot.loading.lockInterruptibly();
    try {
      Object present = slot.value.get();
      if (present != null) {
        return present;
      }
      Loaded loaded = loader.get();
      retain(slot, loaded);
      return loaded.value();
    } finally {
      if (slot.value.get() == null && !slot.loading.hasQueuedThreads()) {
        slots.remove(key, slot);
      }
      slot.loading.unlock();
    }
  }

  private synchronized void retain(Slot slot, Loaded loaded) {
    while (retainedBytes() > Math.max(0, maxBytes - loaded.bytes())) {
      slots.values().stream()
          .filter(each -> each.retained != null)
          .min(Comparator.comparingLong(each -> each.usedAtLoad))
          .ifPresent(oldest -> oldest.retained = null);
    }
    slot.usedAtLoad = loads.getAndIncrement();
    slot.retained = loaded;
    slot.value = new WeakReference<>(loaded.value());
  }

  /** Returns the encoded size of the values that are not evicted. */
  long retainedBytes() {
    long sum = 0;
    for (Slot slot : slots.values()) {
      Loaded loaded = slot.retained;
      sum += loaded == null ? 0 : loaded.bytes();
    }
    return sum;
  }

  void remove(long id) {
    slots.keySet().removeIf(key -> key.id() == id);
  }

  void removeDecodedBy(Object codec) {
    slots.keySet().removeIf(key -> key.codec().equals(codec));
  }

  /** Returns the values of these owners that a codec has decoded, by id. */
  Map<Long, Object> valuesOf(Set<String> owners, Object codec) {
    var values = new HashMap<Long, Object>();
    slots.forEach((key, slot) -> {
      Object value = slot.value.get();
      if (value != null && key.codec().equals(codec) && owners.contains(slot.owner)) {
        values.put(key.id(), value);
      }
    });
    return values;
  }

  void removeAllOf(String owner) {
    slots.values().removeIf(slot -> slot.owner.equals(owner));
  }
}
