package io.cusinart.core.records;

import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with its decoded copy. Unlike {@code equals}, it compares the contents of
 * arrays, queues and plain classes, and the order of sequenced collections.
 */
final class RoundTripCheck {

  private RoundTripCheck() {}

  /** Returns the position of the first difference. */
  static Optional<ValuePath> difference(
      @Nullable Object value, @Nullable Object copy, ValuePath path) {
    if (value == null || copy == null) {
      return unless(value == null && copy == null, path);
    }
    if (losesComparator(value, copy)) {
      return Optional.of(path.component("comparator"));
    }
    return switch (value) {
      case Optional<?> one when copy instanceof Optional<?> other ->
          difference(one.orElse(null), other.orElse(null), path);
      case Object[] one when copy instanceof Object[] other ->
          inOrder(Arrays.asList(one), Arrays.asList(other), path);
      case Map.Entry<?, ?> one when copy instanceof Map.Entry<?, ?> other ->
          difference(one.getKey(), other.getKey(), path)
              .or(() -> difference(one.getValue(), other.getValue(), path));
      case Map<?, ?> one when copy instanceof Map<?, ?> other ->
          inOrder(one.entrySet(), other.entrySet(), path)
              .filter(_ -> one instanceof SequencedMap || !hasSameEntries(one, other, path));
      case Collection<?> one when copy instanceof Collection<?> other ->
          inOrder(one, other, path)
              .filter(_ -> one instanceof SequencedCollection || !value.equals(copy));
      case Pattern one when copy instanceof Pattern other ->
          unless(one.pattern().equals(other.pattern()) && one.flags() == other.flags(), path);
      default -> ofObjects(value, copy, path);
    };
  }

  private static boolean losesComparator(Object value, Object copy) {
    return Containers.comparatorOf(value) != null
        && Containers.comparatorOf(copy) == null
        && Containers.classOf(value) == Containers.classOf(copy);
  }

  private static boolean hasSameEntries(Map<?, ?> one, Map<?, ?> other, ValuePath path) {
    return one.keySet().equals(other.keySet())
        && one.entrySet().stream()
            .allMatch(
                each -> difference(each.getValue(), other.get(each.getKey()), path).isEmpty());
  }

  private static Optional<ValuePath> inOrder(
      Collection<?> one, Collection<?> other, ValuePath path) {
    Optional<ValuePath> found = unless(one.size() == other.size(), path);
    Iterator<?> values = one.iterator();
    Iterator<?> copies = other.iterator();
    for (int i = 0; found.isEmpty() && values.hasNext(); i++) {
      found = difference(values.next(), copies.next(), path.index(i));
    }
    return found;
  }

  private static Optional<ValuePath> ofObjects(Object value, Object copy, ValuePath path) {
    Class<?> type = value.getClass();
    Optional<ObjectShape> shape = ObjectShape.of(type);
    if (shape.isEmpty() && Objects.deepEquals(value, copy)) {
      return Optional.empty();
    }
    if (type != copy.getClass() || value instanceof Enum) {
      return Optional.of(path);
    }
    if (TypeNames.isJdk(type)) {
      // AtomicLong and StringBuilder have no equals method.
      boolean textual =
          value instanceof Number
              || value instanceof CharSequence
              || value instanceof AtomicBoolean;
      return unless(textual && value.toString().equals(copy.toString()), path);
    }
    for (ObjectShape.Component each :
        shape.map(ObjectShape::components).orElseGet(() -> ObjectShape.fieldsOf(type))) {
      Optional<ValuePath> found =
          difference(each.valueIn(value), each.valueIn(copy), path.component(each.name()));
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private static Optional<ValuePath> unless(boolean same, ValuePath path) {
    return same ? Optional.empty() : Optional.of(path);
  }
}
