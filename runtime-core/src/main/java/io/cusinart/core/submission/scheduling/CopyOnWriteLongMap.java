package io.cusinart.core.submission.scheduling;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A copy-on-write map from incarnations of nodes to values. Thread-safe.
 *
 * <p>Optimised for reads at every placement and rare writes: a binary search in a sorted array,
 * without locks, boxing or hashing.
 */
public final class CopyOnWriteLongMap<V> {

  /** The keys and values. Immutable once published. */
  private static final class Table {
    final long[] keys;
    final Object[] values;

    Table(long[] keys, Object[] values) {
      this.keys = keys;
      this.values = values;
    }
  }

  private volatile Table table = new Table(new long[0], new Object[0]);

  /** Returns the value or null. */
  @SuppressWarnings("unchecked") // Only add() stores values, and they are of type V.
  public @Nullable V get(long incarnation) {
    Table now = table;
    int at = Arrays.binarySearch(now.keys, incarnation);
    return at < 0 ? null : (V) now.values[at];
  }

  /** Returns the value, creating and storing it if absent. */
  public V computeIfAbsent(long incarnation, Supplier<V> absent) {
    V present = get(incarnation);
    return present == null ? add(incarnation, absent) : present;
  }

  private synchronized V add(long incarnation, Supplier<V> absent) {
    V present = get(incarnation);
    if (present != null) {
      return present;
    }
    V made = absent.get();
    Table old = table;
    int at = -Arrays.binarySearch(old.keys, incarnation) - 1;
    int size = old.keys.length;
    long[] keys = Arrays.copyOf(old.keys, size + 1);
    Object[] values = Arrays.copyOf(old.values, size + 1);
    System.arraycopy(old.keys, at, keys, at + 1, size - at);
    System.arraycopy(old.values, at, values, at + 1, size - at);
    keys[at] = incarnation;
    values[at] = made;
    table = new Table(keys, values);
    return made;
  }

  /** Removes a node if it is present. */
  public synchronized void remove(long incarnation) {
    Table old = table;
    int at = Arrays.binarySearch(old.keys, incarnation);
    if (at < 0) {
      return;
    }
    int last = old.keys.length - 1;
    long[] keys = Arrays.copyOf(old.keys, last);
    Object[] values = Arrays.copyOf(old.values, last);
    System.arraycopy(old.keys, at + 1, keys, at, last - at);
    System.arraycopy(old.values, at + 1, values, at, last - at);
    table = new Table(keys, values);
  }

  /** Returns the number of nodes. */
  public int size() {
    return table.keys.length;
  }

  /** Returns the values in the order of their incarnations. */
  @SuppressWarnings("unchecked")
  public List<V> values() {
    return (List<V>) List.of(table.values);
  }
}
