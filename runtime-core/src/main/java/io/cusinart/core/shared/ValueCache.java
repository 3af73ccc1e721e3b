package io.cusinart.core.shared;

import java.lang.ref.WeakReference;
import java.util.Comparator;
import java.util.Map;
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

  private final Map<Long, Slot> slots = new ConcurrentHashMap<>();
  private final AtomicLong loads = new AtomicLong();
  private final long maxBytes;

  ValueCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns a value, or null if it must be loaded. */
  @Nullable Object find(long id) {
    Slot slot = slots.get(id);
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
  Object load(String owner, long id, Supplier<Loaded> loader) throws InterruptedException {
    Slot slot = slots.computeIfAbsent(id, _ -> new Slot(owner));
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
        slots.remove(id, slot);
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
    slots.remove(id);
  }

  void removeAllOf(String owner) {
    slots.values().removeIf(slot -> slot.owner.equals(owner));
  }
}
