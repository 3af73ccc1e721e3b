package io.cusinart.core.engine;

import io.cusinart.api.DistributedComputation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds an object in a computation that is evidently meant to be written to: an array of zeros, a
 * short string builder, or a calendar. Stateless.
 *
 * <p>It examines only variables: those that a lambda captures, and the fields of a computation or
 * of an enclosing instance. Within tables and the objects of libraries, zeros are usually data.
 */
final class ScratchObjects {

  /** Limits the search, since functions may refer to each other. */
  private static final int MAX_HOLDERS = 16;

  /** A builder with more characters is taken for a text that the tasks read. */
  private static final int MAX_BUILDER_LENGTH = 256;

  private ScratchObjects() {}

  /** Describes the first scratch object of a computation. Runs none of the user's code. */
  static Optional<String> findIn(Object computation) {
    var holders = new ArrayList<Object>(List.of(computation));
    for (int i = 0; i < Math.min(holders.size(), MAX_HOLDERS); i++) {
      Object holder = holders.get(i);
      for (Object value : variablesOf(holder)) {
        if (isScratch(value)) {
          String type = value.getClass().getTypeName();
          return Optional.of(
              value.getClass().isArray() ? "an array of zeros (" + type + ")" : "a " + type);
        }
        if (isFunction(value) || encloses(value.getClass(), holder.getClass())) {
          holders.add(value);
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isFunction(Object value) {
    return value instanceof DistributedComputation<?, ?> || value.getClass().isHidden();
  }

  /** Compares names, because a lambda has no enclosing class. */
  private static boolean encloses(Class<?> outer, Class<?> inner) {
    return inner.getName().startsWith(outer.getName() + "$");
  }

  private static List<Object> variablesOf(Object holder) {
    var values = new ArrayList<Object>();
    for (Class<?> type = holder.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
            && field.trySetAccessible()) {
          readField(field, holder).ifPresent(values::add);
        }
      }
    }
    return values;
  }

  private static Optional<Object> readField(Field field, Object holder) {
    try {
      return Optional.ofNullable(field.get(holder));
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static boolean isScratch(Object value) {
    return switch (value) {
      case StringBuilder _, StringBuffer _ -> ((CharSequence) value).length() <= MAX_BUILDER_LENGTH;
      case Calendar _ -> true;
      default -> isArrayOfZeros(value);
    };
  }

  private static boolean isArrayOfZeros(@Nullable Object value) {
    return switch (value) {
      case byte[] array -> holdsForAll(array.length, i -> array[i] == 0);
      case char[] array -> holdsForAll(array.length, i -> array[i] == 0);
      case short[] array -> holdsForAll(array.length, i -> array[i] == 0);
      case int[] array -> holdsForAll(array.length, i -> array[i] == 0);
      case long[] array -> holdsForAll(array.length, i -> array[i] == 0);
      case float[] array -> holdsForAll(array.length, i -> array[i] == 0);
      case double[] array -> holdsForAll(array.length, i -> array[i] == 0);
      case boolean[] array -> holdsForAll(array.length, i -> !array[i]);
      case Object[] rows when hasPrimitiveElements(rows.getClass()) ->
          holdsForAll(rows.length, i -> isArrayOfZeros(rows[i]));
      case null, default -> false;
    };
  }

  /** Only such an array cannot contain itself. */
  private static boolean hasPrimitiveElements(Class<?> type) {
    return type.isArray() ? hasPrimitiveElements(type.componentType()) : type.isPrimitive();
  }

  private static boolean holdsForAll(int length, IntPredicate test) {
    return length > 0 && IntStream.range(0, length).allMatch(test);
  }
}
