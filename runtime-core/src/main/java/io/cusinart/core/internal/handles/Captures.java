package io.cusinart.core.internal.handles;

import java.util.List;
import java.util.stream.Stream;

/**
 * The handles that were found while a value was encoded. Immutable.
 *
 * @param results the handles of shared results, on which a task with this value depends
 * @param sharedValues the ids of shared values
 * @param unordered whether the value contains a hashed set or map, whose order may differ between
 *     JVMs
 */
public record Captures(List<ResultHandle<?>> results, List<Long> sharedValues, boolean unordered) {

  /** The captures of a value without handles and hashed collections. */
  public static final Captures NONE = new Captures(List.of(), List.of(), false);

  /** The captures of a value with hashed collections, but without handles. */
  public static final Captures UNORDERED = new Captures(List.of(), List.of(), true);

  /** Returns the captures of two values together. */
  public Captures and(Captures other) {
    return new Captures(
        Stream.concat(results.stream(), other.results.stream()).distinct().toList(),
        Stream.concat(sharedValues.stream(), other.sharedValues.stream()).distinct().toList(),
        unordered || other.unordered);
  }
}
