package io.cusinart.dataflow;

import io.cusinart.api.Shared;
import io.cusinart.api.internal.StoredElements;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The elements of stored parts, one part after another. Unlike a stream made with {@code flatMap},
 * it never buffers a whole part. Not thread-safe.
 *
 * @param <E> type of the elements
 */
final class PartIterator<E> implements Iterator<E> {

  private final List<Shared<Iterable<E>>> parts;
  private final IntConsumer onPartRead;
  private Iterator<E> current = Collections.emptyIterator();
  private int opened;
  private boolean copies;

  /** Creates an iterator that reports the index of a part before it opens the next. */
  PartIterator(List<Shared<Iterable<E>>> parts, IntConsumer onPartRead) {
    this.parts = parts;
    this.onPartRead = onPartRead;
  }

  /** Returns an iterator whose elements have no objects in common, and so may all be modified. */
  static <E> Iterator<E> ofCopies(List<Shared<Iterable<E>>> parts) {
    var elements = new PartIterator<>(parts, _ -> {});
    elements.copies = true;
    return elements;
  }

  static <E> Stream<E> stream(List<Shared<Iterable<E>>> parts) {
    return stream(new PartIterator<>(parts, _ -> {}));
  }

  static <E> Stream<E> stream(Iterator<E> elements) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(elements, Spliterator.ORDERED), false);
  }

  /** Returns a stream that ends with an exception when its task is cancelled. */
  static <E> Stream<E> streamOf(Iterable<E> elements) {
    return Steps.interruptible(stream(elements.iterator()));
  }

  @Override
  public boolean hasNext() {
    Steps.checkInterrupt();
    while (!current.hasNext()) {
      if (opened == parts.size()) {
        return false;
      }
      if (opened > 0) {
        onPartRead.accept(opened - 1);
      }
      current = parts.get(opened).get().iterator();
      if (copies && current instanceof StoredElements stored) {
        stored.copyCommonObjects();
      }
      opened++;
    }
    return true;
  }

  @Override
  public E next() {
    if (!current.hasNext() && !hasNext()) {
      throw new NoSuchElementException();
    }
    return current.next();
  }
}
