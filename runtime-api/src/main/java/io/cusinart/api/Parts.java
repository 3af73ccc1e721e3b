package io.cusinart.api;

import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * A result that is divided into parts, which a computation of {@link ExecutionEngine#submitShared}
 * may return. The worker reads and closes the stream, and stores the elements in small blocks, so
 * the result may be larger than its heap. It encodes each element before it asks for the next, so
 * the stream may reuse one object. Tasks read the result through {@link SharedResult#part}. Not
 * thread-safe.
 *
 * @param <E> type of the elements
 * @param elements the elements of all parts
 * @param count number of parts, 1 to 65,536
 * @param partOf returns the index of an element's part
 */
public record Parts<E>(Stream<E> elements, int count, ToIntFunction<? super E> partOf) {

  private static final int MAX_COUNT = 65_536;

  /** Checks the range of {@code count}. */
  public Parts {
    Objects.requireNonNull(elements, "elements");
    Objects.requireNonNull(partOf, "partOf");
    if (count < 1 || count > MAX_COUNT) {
      throw new IllegalArgumentException("count must be 1 to " + MAX_COUNT + " but is " + count);
    }
  }
}
