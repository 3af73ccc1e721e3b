package io.cusinart.core.internal.handles;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes several lists side by side, each element as soon as it is added, so that later changes of
 * an element have no effect. Each list is decoded like any other value. It is a {@code LinkedList}
 * if its elements have large objects in common, and otherwise an {@code ArrayList}. Not
 * thread-safe.
 */
public interface ListEncoder extends AutoCloseable {

  /**
   * An encoded list. Immutable by convention.
   *
   * @param count the number of its elements
   * @param unordered as in {@link Captures}
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Encoded(byte[] bytes, int count, boolean unordered) {}

  /**
   * Adds an element to the list with this index. Returns false if that list cannot hold the
   * element; it must then be {@linkplain #take taken} before more is added to it. An empty list
   * refuses only an element that cannot be encoded, or has almost the maximum size of a value.
   */
  boolean tryAdd(int list, @Nullable Object element);

  /** Returns the number of elements in a list. */
  int countOf(int list);

  /** Returns about how many bytes a list has. */
  long sizeOf(int list);

  /** Returns a list unless it is empty, and starts a new one in its place. */
  Optional<Encoded> take(int list);

  @Override
  void close();
}
