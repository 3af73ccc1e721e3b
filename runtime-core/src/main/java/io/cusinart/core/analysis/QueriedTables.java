package io.cusinart.core.analysis;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Finds the arrays, collections and maps of a computation that its code only queries, so that the
 * threads of a worker can share them. Unlike a check, it must be sure of all paths. Stateless.
 */
public final class QueriedTables {

  private static final Set<Use> CHANGES = Set.of(Use.WRITE, Use.LOCK, Use.ESCAPE);

  /** A table, the fields that refer to it, and its mutable objects including itself. */
  private record Table(Object object, Map<Object, Set<Field>> fields, Set<Object> content) {}

  private QueriedTables() {}

  /**
   * Returns the tables of a decoded computation, as a set by identity. Blocks.
   *
   * @param isImmutable tests if nothing that an object leads to can change
   * @param isPlain tests if concurrent reads of an object of the JDK leave it unchanged
   */
  public static Set<Object> find(
      Object body, Predicate<Object> isImmutable, Predicate<Object> isPlain) {
    List<BoundFunction> functions = BoundFunction.allIn(body, true);
    var tables = new ArrayList<Table>();
    for (Object each : candidatesOf(functions)) {
      Set<Object> content = ObjectWalk.from(each, isImmutable, (_, _) -> false);
      if (isOnlyQueried(each, content, functions, isPlain)) {
        tables.add(new Table(each, fieldsOf(each, functions), content));
      }
    }
    Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());
    if (tables.isEmpty()) {
      return shared;
    }
    Set<Object> rest =
        ObjectWalk.from(
            body,
            isImmutable,
            (holder, field) ->
                tables.stream()
                    .anyMatch(
                        each -> each.fields().getOrDefault(holder, Set.of()).contains(field)));
    for (Table each : tables) {
      if (rest.stream().noneMatch(each.content()::contains)) {
        shared.add(each.object());
      }
    }
    return shared;
  }

  private static Set<Object> candidatesOf(List<BoundFunction> functions) {
    Set<Object> candidates = Collections.newSetFromMap(new IdentityHashMap<>());
    for (BoundFunction function : functions) {
      if (function.summary.setsEntries()) {
        return Set.of();
      }
      for (Variable each : function.summary.variables()) {
        if (each.kind == Variable.Kind.CONTAINER) {
          candidates.add(function.objectOf(each));
        }
      }
    }
    candidates.removeIf(
        each -> !Collections.disjoint(BoundFunction.usesOf(each, functions), CHANGES));
    return candidates;
  }

  private static boolean isOnlyQueried(
      Object table, Set<Object> content, List<BoundFunction> functions, Predicate<Object> isPlain) {
    if (content.size() > 1 && BoundFunction.usesOf(table, functions).contains(Use.ELEMENT_ESCAPE)) {
      return false;
    }
    var assumed = new HashSet<Class<?>>();
    forEachVariable(table, functions, (_, each) -> assumed.addAll(each.assumedClasses));
    var verdicts = new HashMap<Class<?>, Boolean>();
    return content.stream()
        .allMatch(each ->
            Fields.isJdk(each.getClass())
                ? each.getClass().isArray() || isPlain.test(each)
                : verdicts.computeIfAbsent(each.getClass(), type -> wasFollowed(type, assumed)));
  }

  /** Tests if the analysis has seen the methods that run for the elements of a class. */
  private static boolean wasFollowed(Class<?> type, Set<Class<?>> assumed) {
    return !Iterable.class.isAssignableFrom(type)
        && !Iterator.class.isAssignableFrom(type)
        && !Map.class.isAssignableFrom(type)
        && !Map.Entry.class.isAssignableFrom(type)
        && !Number.class.isAssignableFrom(type)
        && assumed.stream().noneMatch(each -> each != type && each.isAssignableFrom(type));
  }

  /** Returns the fields that hold a table and that the analysis has followed, by their objects. */
  private static Map<Object, Set<Field>> fieldsOf(Object table, List<BoundFunction> functions) {
    var fields = new IdentityHashMap<Object, Set<Field>>();
    forEachVariable(
        table,
        functions,
        (function, each) -> {
          Object holder = function.objectOf(requireNonNull(each.parent));
          if (!BoundFunction.usesOf(holder, functions).contains(Use.ESCAPE)) {
            fields.computeIfAbsent(holder, _ -> new HashSet<>()).add(requireNonNull(each.field));
          }
        });
    return fields;
  }

  @SuppressWarnings("ReferenceEquality") // An equal object is another variable's.
  private static void forEachVariable(
      Object table, List<BoundFunction> functions, BiConsumer<BoundFunction, Variable> action) {
    for (BoundFunction function : functions) {
      for (Variable each : function.summary.variables()) {
        if (each.type != null && function.objectOf(each) == table) {
          action.accept(function, each);
        }
      }
    }
  }
}
