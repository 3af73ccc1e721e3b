package io.cusinart.state.internal.handles;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the records in a user's object, with their positions. Not thread-safe. */
final class RecordFinder {

  /**
   * The place of an object in a replicated value.
   *
   * @param steps the slot, followed by the names of fields, the keys of maps and indexes
   * @param stable true if inserting or removing other objects cannot shift it
   */
  record Position(List<Object> steps, boolean stable) {

    private static final int MAX_STEPS = 64;
    private static final Position NONE = new Position(List.of(), false);

    private Position child(@Nullable Object step, boolean stableStep) {
      return steps.isEmpty() || step == null || steps.size() == MAX_STEPS
          ? NONE
          : new Position(
              Stream.concat(steps.stream(), Stream.of(step)).toList(), stable && stableStep);
    }

    /** Tests if another position is inside this one. All are inside {@link #NONE}. */
    private boolean contains(Position other) {
      return other.steps.size() >= steps.size()
          && other.steps.subList(0, steps.size()).equals(steps);
    }

    boolean isRoot() {
      return steps.size() == 1;
    }
  }

  /** An object at a position. */
  record Found(Object value, Position position) {}

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          var fields = new ArrayList<Field>();
          for (Class<?> each = type;
              each != null && each.getClassLoader() != null;
              each = each.getSuperclass()) {
            Arrays.stream(each.getDeclaredFields())
                .filter(
                    field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .filter(Field::trySetAccessible)
                .forEach(fields::add);
          }
          return List.copyOf(fields);
        }
      };

  private final IdentityHashMap<Object, Position> positions = new IdentityHashMap<>();
  private final List<Object> records = new ArrayList<>();
  private final Queue<Found> unvisited = new ArrayDeque<>();

  private RecordFinder() {}

  /**
   * Returns each record once. One that occurs several times, other than through a cycle, has no
   * position.
   *
   * @param slot null if the object itself has no position
   */
  static List<Found> recordsIn(@Nullable Object root, @Nullable Object slot) {
    var finder = new RecordFinder();
    finder.add(root, slot == null ? Position.NONE : new Position(List.of(slot), true));
    while (!finder.unvisited.isEmpty()) {
      finder.visit(finder.unvisited.remove());
    }
    return finder.records.stream()
        .map(each -> new Found(each, finder.positions.getOrDefault(each, Position.NONE)))
        .toList();
  }

  /** Returns the fields that are not null, by their names, without calling any accessor. */
  static Map<String, Object> fieldsOf(Object owner) {
    var values = new LinkedHashMap<String, Object>();
    for (Field field : FIELDS.get(owner.getClass())) {
      try {
        Object value = field.get(owner);
        if (value != null) {
          values.put(
              values.containsKey(field.getName()) ? field.toString() : field.getName(), value);
        }
      } catch (IllegalAccessException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
    return values;
  }

  private void add(@Nullable Object value, Position position) {
    if (value == null || (!(value instanceof Record) && ImmutableValues.isImmutable(value))) {
      return;
    }
    Position earlier = positions.get(value);
    if (earlier == null && value instanceof Record) {
      records.add(value);
    }
    if (earlier == null || !earlier.contains(position)) {
      var found = new Found(value, earlier == null ? position : Position.NONE);
      positions.put(value, found.position);
      unvisited.add(found);
    }
  }

  private void visit(Found found) {
    Position at = found.position;
    switch (found.value) {
      case Record _ -> addFields(found);
      case Optional<?> optional -> add(optional.orElse(null), at);
      case Map<?, ?> map -> map.forEach((key, value) -> addEntry(key, value, at));
      case Map.Entry<?, ?> entry -> addEntry(entry.getKey(), entry.getValue(), at);
      case Collection<?> elements -> addElements(elements, at);
      case Object[] elements -> addElements(Arrays.asList(elements), at);
      default -> addFields(found);
    }
  }

  private void addFields(Found owner) {
    fieldsOf(owner.value).forEach((name, value) -> add(value, owner.position.child(name, true)));
  }

  private void addEntry(@Nullable Object key, @Nullable Object value, Position at) {
    add(key, Position.NONE);
    add(value, at.child(key, true));
  }

  private void addElements(Collection<?> elements, Position at) {
    int index = 0;
    for (Object each : elements) {
      add(each, at.child(index++, false));
    }
  }
}
