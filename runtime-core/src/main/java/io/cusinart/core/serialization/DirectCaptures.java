package io.cusinart.core.serialization;

import io.cusinart.api.DistributedComputation;
import io.cusinart.core.internal.handles.CapturedState;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the program's function has captured a generator or an atomic itself. One that lies
 * deeper is often the metric of a library, or one of a list with a generator for each input.
 * Stateless.
 */
final class DirectCaptures {

  /** The package whose stages and partitions hold the functions of a dataset. */
  private static final String DATASETS = "io.cusinart.dataflow";

  private DirectCaptures() {}

  /** Returns the kind of an object; null if it is of none, or has no state to copy. */
  static CapturedState.@Nullable Kind kindOf(Object value) {
    CapturedState.Kind kind = CapturedState.Kind.of(value.getClass());
    return kind == null || value instanceof Enum || value.getClass().isHidden() ? null : kind;
  }

  /**
   * Tests if a value is a variable of a function: a captured one, a field of a function's class, or
   * a field of {@code this} that a lambda uses.
   *
   * @param holders the objects through which the value is reached, the innermost first
   */
  static boolean isDirect(Object value, Iterator<Object> holders) {
    Object inner = holders.next();
    if (!isFunction(inner)) {
      Object outer = holders.hasNext() ? holders.next() : null;
      if (outer == null
          || !(outer instanceof DelegatingComputation || LambdaFields.uses(outer, inner, value))) {
        return false;
      }
      inner = outer;
    }
    while (holders.hasNext()) {
      Object outer = holders.next();
      if (!holdsAsFunction(outer, inner)) {
        return false;
      }
      inner = outer;
    }
    return true;
  }

  /** Tests if a part leads to a function that all inputs run, and not to data. */
  private static boolean holdsAsFunction(Object outer, Object part) {
    if (isOfDatasets(outer.getClass())) {
      return part instanceof List || isOfDatasets(part.getClass()) || hasFunctionType(part);
    }
    return outer instanceof List
        ? isOfDatasets(part.getClass())
        : isFunction(outer) && isFunction(part);
  }

  private static boolean isFunction(Object value) {
    return ClassPolicy.isLambda(value.getClass()) || hasFunctionType(value);
  }

  private static boolean hasFunctionType(Object value) {
    return value instanceof DistributedComputation
        || supertypesOf(value.getClass()).anyMatch(DirectCaptures::isFunctionOfDatasets);
  }

  private static Stream<Class<?>> supertypesOf(Class<?> type) {
    return Stream.concat(
            Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
        .flatMap(each -> Stream.concat(Stream.of(each), supertypesOf(each)));
  }

  private static boolean isFunctionOfDatasets(Class<?> type) {
    return isOfDatasets(type) && type.isAnnotationPresent(FunctionalInterface.class);
  }

  private static boolean isOfDatasets(Class<?> type) {
    return type.getPackageName().equals(DATASETS) && !ClassPolicy.isLambda(type);
  }
}
