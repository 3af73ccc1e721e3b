package io.cusinart.core.code.environment;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A view of the JVM's properties in which those of a program take precedence. Every change goes to
 * the JVM, and removes the program's value. All methods are overridden, because {@link Properties}
 * reads a private map. Thread-safe.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // Properties reads without a lock too.
final class OverlaidProperties extends Properties {
  private static final long serialVersionUID = 1L;

  /** Derives all operations of a map from reading, setting and removing one property. */
  private final class View extends AbstractMap<Object, Object> {

    @Override
    public @Nullable Object get(Object name) {
      Object own = name instanceof String text ? overlay.get(text) : null;
      return own == null ? base.get(name) : own;
    }

    @Override
    public boolean containsKey(Object name) {
      return get(name) != null;
    }

    @Override
    public @Nullable Object put(Object name, Object value) {
      return uncover(name, base.put(name, value));
    }

    @Override
    public @Nullable Object remove(Object name) {
      return uncover(name, base.remove(name));
    }

    private @Nullable Object uncover(Object name, @Nullable Object ofJvm) {
      Object own = name instanceof String text ? overlay.remove(text) : null;
      return own == null ? ofJvm : own;
    }

    @Override
    public Set<Map.Entry<Object, Object>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public int size() {
          return snapshot().size();
        }

        @Override
        public Iterator<Map.Entry<Object, Object>> iterator() {
          return new Entries();
        }
      };
    }
  }

  /** Iterates over a snapshot, and applies changes to the view. */
  private final class Entries implements Iterator<Map.Entry<Object, Object>> {
    private final Iterator<Map.Entry<Object, Object>> rest = snapshot().entrySet().iterator();
    private @Nullable Object last;

    @Override
    public boolean hasNext() {
      return rest.hasNext();
    }

    @Override
    public Map.Entry<Object, Object> next() {
      Map.Entry<Object, Object> entry = rest.next();
      last = entry.getKey();
      return new AbstractMap.SimpleEntry<>(entry) {
        @Override
        public Object setValue(Object value) {
          all.put(getKey(), value);
          return super.setValue(value);
        }
      };
    }

    @Override
    public void remove() {
      if (last == null) {
        throw new IllegalStateException("next() must precede each remove()");
      }
      all.remove(last);
      last = null;
    }
  }

  private final transient Map<String, String> overlay;
  private final transient Properties base;
  private final transient Map<Object, Object> all = new View();

  OverlaidProperties(Map<String, String> overlay, Properties base) {
    this.overlay = overlay;
    this.base = base;
  }

  Map<String, String> overlay() {
    return overlay;
  }

  Properties base() {
    return base;
  }

  private Properties snapshot() {
    var copy = (Properties) base.clone();
    copy.putAll(overlay);
    return copy;
  }

  private Object writeReplace() {
    return snapshot();
  }

  @Override
  public synchronized Object clone() {
    return snapshot();
  }

  @Override
  public @Nullable String getProperty(String name) {
    String own = overlay.get(name);
    return own == null ? base.getProperty(name) : own;
  }

  @Override
  public Enumeration<Object> keys() {
    return Collections.enumeration(all.keySet());
  }

  @Override
  public Enumeration<Object> elements() {
    return Collections.enumeration(all.values());
  }

  @Override
  public boolean contains(Object value) {
    return all.containsValue(value);
  }

  @Override
  public int size() {
    return all.size();
  }

  @Override
  public boolean isEmpty() {
    return all.isEmpty();
  }

  @Override
  public boolean containsKey(Object name) {
    return all.containsKey(name);
  }

  @Override
  public boolean containsValue(Object value) {
    return all.containsValue(value);
  }

  @Override
  public @Nullable Object get(Object name) {
    return all.get(name);
  }

  @Override
  public @Nullable Object getOrDefault(Object name, @Nullable Object fallback) {
    return all.getOrDefault(name, fallback);
  }

  @Override
  public Set<Object> keySet() {
    return all.keySet();
  }

  @Override
  public Collection<Object> values() {
    return all.values();
  }

  @Override
  public Set<Map.Entry<Object, Object>> entrySet() {
    return all.entrySet();
  }

  @Override
  public synchronized void forEach(BiConsumer<? super Object, ? super Object> action) {
    all.forEach(action);
  }

  @Override
  public synchronized @Nullable Object put(Object name, Object value) {
    return all.put(name, value);
  }

  @Override
  public synchronized void putAll(Map<?, ?> more) {
    all.putAll(more);
  }

  @Override
  public synchronized @Nullable Object putIfAbsent(Object name, Object value) {
    return all.putIfAbsent(name, value);
  }

  @Override
  public synchronized @Nullable Object remove(Object name) {
    return all.remove(name);
  }

  @Override
  public synchronized boolean remove(Object name, Object value) {
    return all.remove(name, value);
  }

  @Override
  public synchronized void clear() {
    all.clear();
  }

  @Override
  public synchronized @Nullable Object replace(Object name, Object value) {
    return all.replace(name, value);
  }

  @Override
  public synchronized boolean replace(Object name, Object before, Object value) {
    return all.replace(name, before, value);
  }

  @Override
  public synchronized void replaceAll(BiFunction<? super Object, ? super Object, ?> function) {
    all.replaceAll(function);
  }

  @Override
  public synchronized @Nullable Object compute(
      Object name, BiFunction<? super Object, ? super Object, ?> function) {
    return all.compute(name, function);
  }

  @Override
  public synchronized @Nullable Object computeIfAbsent(
      Object name, Function<? super Object, ?> function) {
    return all.computeIfAbsent(name, function);
  }

  @Override
  public synchronized @Nullable Object computeIfPresent(
      Object name, BiFunction<? super Object, ? super Object, ?> function) {
    return all.computeIfPresent(name, function);
  }

  @Override
  public synchronized @Nullable Object merge(
      Object name, Object value, BiFunction<? super Object, ? super Object, ?> function) {
    return all.merge(name, value, function);
  }

  @Override
  public synchronized boolean equals(@Nullable Object other) {
    return all.equals(other);
  }

  @Override
  public synchronized int hashCode() {
    return all.hashCode();
  }

  @Override
  public synchronized String toString() {
    return all.toString();
  }
}
