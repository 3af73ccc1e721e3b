package io.cusinart.core.serialization.objects;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A map that compares its keys by identity, and does not keep them alive. Thread-safe. */
final class WeakIdentityMap<V> {

  private static final class Key extends WeakReference<Object> {
    private final int hash;

    Key(Object referent, @Nullable ReferenceQueue<Object> queue) {
      super(referent, queue);
      this.hash = System.identityHashCode(referent);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      if (this == other) {
        return true;
      }
      Object referent = get();
      return referent != null && other instanceof Key key && key.refersTo(referent);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private final Map<Reference<?>, V> entries = new ConcurrentHashMap<>();
  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

  @Nullable V get(Object key) {
    return entries.get(new Key(key, null));
  }

  void put(Object key, V value) {
    for (Reference<?> stale; (stale = collected.poll()) != null; ) {
      entries.remove(stale);
    }
    entries.put(new Key(key, collected), value);
  }
}
