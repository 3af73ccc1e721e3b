package io.cusinart.kvs;

import java.util.AbstractSet;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;

/** The keys or entries of a map that may change while they are streamed. Thread-safe. */
abstract class ConcurrentView<E> extends AbstractSet<E> {

  /** Excludes {@code SIZED}, with which a stream fails if the size changes. */
  static final int CHARACTERISTICS = Spliterator.CONCURRENT | Spliterator.NONNULL;

  private final Map<?, ?> map;

  ConcurrentView(Map<?, ?> map) {
    this.map = map;
  }

  @Override
  public Spliterator<E> spliterator() {
    return Spliterators.spliteratorUnknownSize(iterator(), CHARACTERISTICS | Spliterator.DISTINCT);
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public void clear() {
    map.clear();
  }
}
