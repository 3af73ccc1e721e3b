package io.cusinart.state.internal.handles;

import io.cusinart.api.internal.ImmutableClasses;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Recognizes common objects that cannot be changed in place, and so need no copy. Stateless. */
final class ImmutableValues {

  private static final ClassValue<Boolean> CLASSES =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return isImmutableClass(type, new HashSet<>());
        }
      };

  private ImmutableValues() {}

  static boolean isImmutable(Object value) {
    return CLASSES.get(value.getClass());
  }

  /** Tests the value of a handle, whose outermost set or map is unmodifiable. */
  static boolean hasImmutableContent(Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.isEmpty() || isImmutable(optional.get());
      case Collection<?> elements -> elements.stream().allMatch(ImmutableValues::isImmutable);
      case Map<?, ?> map -> hasImmutableContent(map.keySet()) && hasImmutableContent(map.values());
      default -> isImmutable(value);
    };
  }

  private static boolean isImmutableClass(Class<?> type, Set<Class<?>> visited) {
    if (type.isRecord()) {
      return !visited.add(type)
          || Arrays.stream(type.getRecordComponents())
              .allMatch(each -> isImmutableClass(each.getType(), visited));
    }
    return ImmutableClasses.contains(type) || Enum.class.isAssignableFrom(type);
  }
}
