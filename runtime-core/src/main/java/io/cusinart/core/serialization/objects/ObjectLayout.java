package io.cusinart.core.serialization.objects;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The way in which the objects of a class are read, copied and restored. The parts of an object are
 * the values of its fields, its elements, or its keys and values in turn. Immutable.
 */
public sealed interface ObjectLayout {

  /** Returns whether a snapshot must record the content of the object itself. */
  default boolean mutable() {
    return this instanceof Flat;
  }

  /** An object that is neither copied nor restored. */
  enum Leaf implements ObjectLayout {
    /** A value that cannot change, or code such as a lambda. */
    CONSTANT,
    /** An object that may change, but is made to be shared or cannot be accessed. */
    SHARED
  }

  /**
   * A mutable object without parts, such as an array of numbers.
   *
   * @param assign gives its first argument the content of the second
   */
  record Flat(UnaryOperator<Object> copy, BiConsumer<Object, Object> assign)
      implements ObjectLayout {}

  /**
   * An object that can be created first and get its parts later, so it may be in a cycle.
   *
   * @param allocate creates an object like its argument, whose parts are then written
   * @param mutable false if the program cannot replace the parts
   */
  record Holder(
      Function<Object, List<@Nullable Object>> read,
      UnaryOperator<Object> allocate,
      BiConsumer<Object, List<@Nullable Object>> write,
      boolean mutable)
      implements ObjectLayout {}

  /**
   * An object that gets its parts for good when it is created, such as a record.
   *
   * @param create creates an object like its first argument, with other parts
   */
  record Fixed(
      Function<Object, List<@Nullable Object>> read,
      BiFunction<Object, List<@Nullable Object>, Object> create)
      implements ObjectLayout {}
}
