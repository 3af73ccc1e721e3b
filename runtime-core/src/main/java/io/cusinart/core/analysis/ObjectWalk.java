package io.cusinart.core.analysis;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Collects the objects to which an object leads. Not thread-safe. */
final class ObjectWalk {
  private final Predicate<Object> ignored;
  private final BiPredicate<Object, Field> ignoredField;
  private final Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Object> pending = new ArrayDeque<>();

  private ObjectWalk(Predicate<Object> ignored, BiPredicate<Object, Field> ignoredField) {
    this.ignored = ignored;
    this.ignoredField = ignoredField;
  }

  /**
   * Returns a set by identity, which includes the start. It has no strings or boxes, and nothing
   * that only the runtime's handles lead to.
   *
   * @param ignored tests for the objects that are neither collected nor entered
   * @param ignoredField tests for the fields of an object that are not followed
   */
  static Set<Object> from(
      Object start, Predicate<Object> ignored, BiPredicate<Object, Field> ignoredField) {
    var walk = new ObjectWalk(ignored, ignoredField);
    walk.add(start);
    while (!walk.pending.isEmpty()) {
      walk.enter(walk.pending.pop());
    }
    return walk.found;
  }

  private void add(@Nullable Object value) {
    if (value != null
        && !Fields.isConstant(value.getClass())
        && !ignored.test(value)
        && found.add(value)) {
      pending.push(value);
    }
  }

  private void enter(Object value) {
    Class<?> type = value.getClass();
    if (Fields.isJdk(type)) {
      enterOfJdk(value);
    } else if (!ProgramClasses.isRuntime(type.getName()) || Functions.mayHoldFunctions(type)) {
      for (Field each : Fields.referencesOf(type)) {
        if (!ignoredField.test(value, each)) {
          add(Fields.read(each, value));
        }
      }
    }
  }

  private void enterOfJdk(Object value) {
    if (value instanceof Object[] array) {
      for (Object each : array) {
        add(each);
      }
    } else if (value instanceof Collection<?> collection) {
      collection.forEach(this::add);
    } else if (value instanceof Map<?, ?> map) {
      map.forEach((key, each) -> {
        add(key);
        add(each);
      });
    } else if (value instanceof Map.Entry<?, ?> entry) {
      add(entry.getKey());
      add(entry.getValue());
    } else if (value instanceof Optional<?> optional) {
      add(optional.orElse(null));
    } else if (value instanceof AtomicReference<?> reference) {
      add(reference.get());
    }
  }
}
