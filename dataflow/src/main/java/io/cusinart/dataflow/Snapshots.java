package io.cusinart.dataflow;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.ConstantList;
import io.cusinart.api.internal.ImmutableClasses;
import io.cusinart.api.internal.TaskMemory;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the values that a step keeps while its stream goes on, because a reader may reuse its
 * objects. Common values that cannot change are not copied. Not thread-safe.
 */
final class Snapshots {

  /** Values that are nested more deeply are copied without a closer look. */
  private static final int MAX_DEPTH = 4;

  private static final Set<Class<?>> UNMODIFIABLE_CLASSES =
      Set.of(List.of().getClass(), List.of(0).getClass(), Map.entry(0, 0).getClass());

  /** The fields of each record class whose values may change. */
  private static final ClassValue<List<Field>> OPEN_FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Arrays.stream(type.getDeclaredFields())
              .filter(each -> !Modifier.isStatic(each.getModifiers()))
              .filter(each -> !isValueClass(each.getType()))
              .peek(Field::trySetAccessible)
              .toList();
        }
      };

  private final TaskContext task;
  private @Nullable TaskMemory memory;

  Snapshots(TaskContext task) {
    this.task = task;
  }

  /**
   * Returns an equal value that later changes of this one do not affect. A value that cannot be
   * encoded is returned itself: it fails the task only if it is still there when it must be sent.
   */
  @SuppressWarnings("unchecked") // A copy has the public types of the original.
  <V> V of(V value) {
    if (isImmutable(value, MAX_DEPTH)) {
      return value;
    }
    return (V)
        switch (value) {
          case long[] numbers -> numbers.clone();
          case double[] numbers -> numbers.clone();
          case int[] numbers -> numbers.clone();
          case float[] numbers -> numbers.clone();
          case byte[] numbers -> numbers.clone();
          default -> copyByEncoding(value);
        };
  }

  private Object copyByEncoding(Object value) {
    try {
      if (memory == null) {
        memory = task.service(TaskMemory.class);
      }
      return memory.copy(value);
    } catch (RuntimeFailure.Invalid _) {
      return value;
    }
  }

  private static boolean isImmutable(@Nullable Object value, int depth) {
    if (value == null
        || value instanceof Enum<?>
        || value instanceof ConstantList<?>
        || isValueClass(value.getClass())) {
      return true;
    }
    if (depth == 0) {
      return false;
    }
    if (value instanceof Record) {
      return hasImmutableComponents(value, depth - 1);
    }
    if (!UNMODIFIABLE_CLASSES.contains(value.getClass())) {
      return false;
    }
    return value instanceof Map.Entry<?, ?> pair
        ? isImmutable(pair.getKey(), depth - 1) && isImmutable(pair.getValue(), depth - 1)
        : ((List<?>) value).stream().allMatch(each -> isImmutable(each, depth - 1));
  }

  private static boolean hasImmutableComponents(Object value, int depth) {
    try {
      for (Field each : OPEN_FIELDS.get(value.getClass())) {
        if (!isImmutable(each.get(value), depth)) {
          return false;
        }
      }
      return true;
    } catch (IllegalAccessException _) {
      return false;
    }
  }

  private static boolean isValueClass(Class<?> type) {
    return ImmutableClasses.contains(type) || type.isEnum();
  }
}
