package io.cusinart.core.records;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The stored components that this build's classes lack, kept from reading one state to writing its
 * successor, like the unknown fields of Protocol Buffers. Not thread-safe.
 *
 * <p>A written record gets the unknown components of the same instance, or else of the record of
 * its class that was at its position. Positions in lists and sets identify nothing. The write is
 * refused if a record with unknown components is gone and a new one may be its modified copy, or if
 * it has moved and a new one has taken its position.
 */
public final class UnknownComponents {

  /**
   * A record that was read.
   *
   * @param components the unknown components
   * @param value null for a class with a custom mapping
   */
  private record Origin(@Nullable Object value, ValuePath path, Map<?, ?> components) {}

  /** A record that was written, with the unknown components that it got. */
  private record Written(Object value, ValuePath path, Map<?, ?> components) {}

  /** The class and the known components of a record, which its copies share. */
  private record Content(Class<?> type, Map<String, @Nullable Object> values) {

    static Content of(Object value) {
      return new Content(
          value.getClass(), ObjectShape.of(value.getClass()).orElseThrow().valuesOf(value));
    }
  }

  private final boolean withGetters;
  private final ComponentTypes storedTypes;
  private final IdentityHashMap<Object, Origin> byInstance = new IdentityHashMap<>();

  /** Only the records that have unknown components. */
  private final Map<ValuePath, Origin> byPath = new LinkedHashMap<>();

  private final Set<ValuePath> kept = new HashSet<>();

  /** The positions of the records whose instances were written again. */
  private final Set<ValuePath> reused = new HashSet<>();

  /** The positions at which a record with another content got the unknown components. */
  private final Set<ValuePath> inherited = new LinkedHashSet<>();

  /** The new records that are not plain copies of their predecessors. */
  private final List<Written> changed = new ArrayList<>();

  /**
   * Creates an empty collection for a state without stored types.
   *
   * @param withGetters true if the state may be in the first format, which also has the results of
   *     JavaBeans getters; those are dropped
   */
  public UnknownComponents(boolean withGetters) {
    this(withGetters, Map.of());
  }

  /**
   * Creates an empty collection.
   *
   * @param storedTypes the {@linkplain RecordFormat.Encoding#types types} of the state
   */
  public UnknownComponents(boolean withGetters, Map<String, Set<String>> storedTypes) {
    this.withGetters = withGetters;
    this.storedTypes = new ComponentTypes(storedTypes);
  }

  /** Tests if the classes know all components that were read. */
  public boolean isEmpty() {
    return byPath.isEmpty();
  }

  /** Returns the types of all stored components, known or not. */
  ComponentTypes storedTypes() {
    return storedTypes;
  }

  /** Notes a record. One with both unknown and missing components may have had one renamed. */
  void onRead(Object value, Map<?, ?> unknown, List<String> missing, ValuePath path) {
    if (withGetters) {
      unknown
          .entrySet()
          .removeIf(each ->
              ObjectShape.of(value.getClass())
                  .flatMap(shape -> shape.getter(each.getKey()))
                  .filter(getter -> missing.isEmpty() || returns(getter, value, each.getValue()))
                  .isPresent());
    }
    requireNoRename(unknown, missing, path);
    var origin = new Origin(value, path, unknown);
    byInstance.put(value, origin);
    if (!unknown.isEmpty()) {
      byPath.put(path, origin);
    }
  }

  private static void requireNoRename(Map<?, ?> unknown, List<?> missing, ValuePath path) {
    if (!unknown.isEmpty() && !missing.isEmpty()) {
      throw new RecordMappingException(
          path,
          "%s is stored but unknown, and %s is not stored, so a component may have been renamed"
              .formatted(unknown.keySet(), missing));
    }
  }

  private static boolean returns(Method getter, Object owner, @Nullable Object node) {
    try {
      return Objects.deepEquals(LeafValues.toTree(getter.invoke(owner)), node);
    } catch (ReflectiveOperationException | IOException _) {
      return false;
    }
  }

  /** Notes a value with a custom mapping, whose unknown components cannot be written back. */
  void onReadByJackson(TypedLeaf value, Object node, ValuePath path) {
    try {
      Object known = LeafValues.toTree(value);
      if (!(value.value() instanceof JsonNode)) {
        Conversions.requireSameForms(node, known, path);
      }
      findDropped(node, known, path);
    } catch (IOException failed) {
      throw new RecordMappingException(path, "cannot be written again", failed);
    }
  }

  private void findDropped(@Nullable Object stored, @Nullable Object known, ValuePath path) {
    if (stored instanceof Map<?, ?> before && known instanceof Map<?, ?> after) {
      var dropped = new LinkedHashMap<Object, @Nullable Object>(before);
      dropped.keySet().removeAll(after.keySet());
      if (!dropped.isEmpty()) {
        // A new name with a value other than the default was read through an alias.
        List<?> missing =
            after.keySet().stream()
                .filter(name -> !before.containsKey(name) && isDefault(after.get(name)))
                .toList();
        requireNoRename(dropped, missing, path);
        byPath.put(path, new Origin(null, path, dropped));
      }
      before.forEach(
          (name, each) -> findDropped(each, after.get(name), path.component(name.toString())));
    } else if (stored instanceof List<?> before && known instanceof List<?> after) {
      for (int i = 0; i < Math.min(before.size(), after.size()); i++) {
        findDropped(before.get(i), after.get(i), path.index(i));
      }
    }
  }

  private static boolean isDefault(@Nullable Object node) {
    return node == null
        || node.equals(false)
        || (node instanceof Number number && number.doubleValue() == 0);
  }

  /** Returns the components to write in addition to a record's own. */
  Map<?, ?> onWrite(Object value, ValuePath path) {
    if (byPath.isEmpty()) {
      return Map.of();
    }
    Origin same = byInstance.get(value);
    if (same != null) {
      reused.add(same.path());
      kept.add(same.path());
      return same.components();
    }
    Origin predecessor = path.isStable() ? byPath.get(path) : null;
    Object before = predecessor == null ? null : predecessor.value();
    if (predecessor == null || before == null || before.getClass() != value.getClass()) {
      changed.add(new Written(value, path, Map.of()));
      return Map.of();
    }
    kept.add(path);
    if (path.depth() > 0 && !Content.of(before).equals(Content.of(value))) {
      inherited.add(path);
      changed.add(new Written(value, path, predecessor.components()));
    }
    return predecessor.components();
  }

  /** Checks that each record with unknown components was either written or clearly removed. */
  void requireNoneErased() {
    if (byPath.isEmpty()) {
      return;
    }
    List<Origin> lost =
        byPath.values().stream().filter(each -> !kept.contains(each.path())).toList();
    var traits = new HashSet<Object>();
    for (Written each : lost.isEmpty() ? List.<Written>of() : changed) {
      traits.addAll(
          each.components().isEmpty()
              ? traitsOf(each.value(), each.path())
              : List.of(Content.of(each.value())));
    }
    for (Origin each : lost) {
      Object value = each.value();
      if (value == null || !Collections.disjoint(traits, traitsOf(value, each.path()))) {
        throw refusal("erase", each);
      }
    }
    requireNoneMisplaced();
  }

  /**
   * Returns what a record may share with its modified copy: the position, the class, a sealed
   * supertype, or a component's name and value.
   */
  private static List<Object> traitsOf(Object value, ValuePath path) {
    var traits = new ArrayList<Object>(List.of(path, value.getClass()));
    if (path.depth() > 0) {
      Content content = Content.of(value);
      traits.add(content);
      ClassUtil.findRawSuperTypes(value.getClass(), null, false).stream()
          .filter(Class::isSealed)
          .forEach(traits::add);
      content.values().entrySet().stream()
          .filter(each -> !isDefault(each.getValue()))
          .forEach(traits::add);
    }
    return traits;
  }

  /** Checks that no record has left its components to a successor although it has only moved. */
  private void requireNoneMisplaced() {
    if (inherited.isEmpty()) {
      return;
    }
    Map<Content, List<Written>> copies =
        changed.stream().collect(Collectors.groupingBy(each -> Content.of(each.value())));
    for (ValuePath path : inherited) {
      Origin origin = requireNonNull(byPath.get(path));
      if (reused.contains(path)
          || copies.getOrDefault(Content.of(requireNonNull(origin.value())), List.of()).stream()
              .anyMatch(copy -> !copy.components().equals(origin.components()))) {
        throw refusal("give another record", origin);
      }
    }
  }

  private static RecordMappingException refusal(String effect, Origin origin) {
    return new RecordMappingException(
        origin.path(),
        "the change would %s %s, which this version of the application does not know; use the newer version, or remove it in a migration"
            .formatted(effect, origin.components().keySet()));
  }

  /** Adds the stored types of the unknown components that were written. */
  void addTypesTo(ComponentTypes written) {
    byPath.values().stream()
        .filter(each -> kept.contains(each.path()))
        .forEach(each -> written.includeTree(each.components(), storedTypes));
  }
}
