package io.cusinart.core.shared;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The decoded shared values of a node, limited by their encoded size. Thread-safe.
 *
 * <p>One thread loads a value while the others that need it wait. Values that were not used
 * recently are evicted (the clock algorithm), but stay available until they are garbage-collected,
 * so that a value that a running task still refers to is not loaded a second time.
 *
 * <p>A node's cache holds a sixteenth of its heap, or one larger value.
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
    volatile boolean used;

    Slot(String owner) {
      this.owner = owner;
    }
  }

  private final Map<Key, Slot> slots = new ConcurrentHashMap<>();
  private final Set<Object> codecs = ConcurrentHashMap.newKeySet();
  private final long maxBytes;

  // Guarded by this object.
  private final SequencedMap<Slot, Loaded> retained = new LinkedHashMap<>();
  private long retainedBytes;

  ValueCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns a value, or null if it must be loaded. */
  @Nullable Object find(Key key) {
    Slot slot = slots.get(key);
    if (slot == null) {
      return null;
    }
    // Tasks may call this in their innermost loop, so it writes only once between two evictions.
    if (!slot.used) {
      slot.used = true;
    }
    return slot.value.get();
  }

  /** Returns a value, and loads it unless another thread has. Blocks. A failure is not cached. */
  Object load(String owner, Key key, Supplier<Loaded> loader) throws InterruptedException {
    codecs.add(key.codec());
    Slot slot = slots.computeIfAbsent(key, _ -> new Slot(owner));
    slot.loading.lockInterruptibly();
    try {
      Object present = slot.value.get();
      if (present != null) {
        return present;
      }
      Loaded loaded = loader.get();
      retain(key, slot, loaded);
      return loaded.value();
    } finally {
      if (slot.value.get() == null && !slot.loading.hasQueuedThreads()) {
        slots.remove(key, slot);
      }
      slot.loading.unlock();
    }
  }

  private synchronized void retain(Key key, Slot slot, Loaded loaded) {
    slot.value = new WeakReference<>(loaded.value());
    if (!slot.equals(slots.get(key))) {
      return; // The value was removed while it was loaded.
    }
    int secondChances = retained.size();
    while (retainedBytes > Math.max(0, maxBytes - loaded.bytes())) {
      Map.Entry<Slot, Loaded> oldest = retained.pollFirstEntry();
      if (oldest.getKey().used && secondChances-- > 0) {
        oldest.getKey().used = false;
        retained.put(oldest.getKey(), oldest.getValue());
      } else {
        retainedBytes -= oldest.getValue().bytes();
      }
    }
    retained.put(slot, loaded);
    retainedBytes += loaded.bytes();
  }

  /** Returns the encoded size of the values that are not evicted. */
  synchronized long retainedBytes() {
    return retainedBytes;
  }

  void remove(long id) {
    codecs.forEach(codec -> remove(new Key(id, codec)));
  }

  private synchronized void remove(Key key) {
    Slot slot = slots.remove(key);
    Loaded loaded = slot == null ? null : retained.remove(slot);
    retainedBytes -= loaded == null ? 0 : loaded.bytes();
  }

  void removeDecodedBy(Object codec) {
    codecs.remove(codec);
    slots.keySet().stream().filter(key -> key.codec().equals(codec)).forEach(this::remove);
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
    slots.forEach((key, slot) -> {
      if (slot.owner.equals(owner)) {
        remove(key);
      }
    });
  }
}
