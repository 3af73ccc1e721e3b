package io.cusinart.core.records;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The stored components that this build's classes lack, kept from reading one state to writing its
 * successor, like the unknown fields of Protocol Buffers. Not thread-safe.
 *
 * <p>A written record gets the unknown components of the same instance, or else of the record of
 * its class that was at its position. Positions in lists and sets identify nothing. If a record
 * with unknown components is gone and a new one may be its modified copy, the write is refused.
 */
public final class UnknownComponents {

  private record Origin(Class<?> type, ValuePath path, Map<?, ?> components) {}

  private final boolean withGetters;
  private final IdentityHashMap<Object, Origin> byInstance = new IdentityHashMap<>();

  /** Only the records that have unknown components. */
  private final Map<ValuePath, Origin> byPath = new LinkedHashMap<>();

  private final Set<ValuePath> kept = new HashSet<>();
  private final Set<Class<?>> newTypes = new HashSet<>();
  private final Set<ValuePath> newPaths = new HashSet<>();

  /**
   * Creates an empty collection.
   *
   * @param withGetters true if the state may be in the first format, which also has the results of
   *     JavaBeans getters; those are dropped
   */
  public UnknownComponents(boolean withGetters) {
    this.withGetters = withGetters;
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
    var origin = new Origin(value.getClass(), path, unknown);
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
      findDropped(node, LeafValues.toTree(value), path);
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
        byPath.put(path, new Origin(Object.class, path, dropped));
        newPaths.add(path);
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
    Origin origin = byInstance.get(value);
    if (origin == null && path.isStable()) {
      origin = byPath.get(path);
    }
    if (origin == null || origin.type() != value.getClass()) {
      newTypes.add(value.getClass());
      newPaths.add(path);
      return Map.of();
    }
    kept.add(origin.path());
    return origin.components();
  }

  /** Checks that each record with unknown components was either written or clearly removed. */
  void requireNoneErased() {
    byPath.forEach((path, origin) -> {
      if (!kept.contains(path) && (newTypes.contains(origin.type()) || newPaths.contains(path))) {
        throw new RecordMappingException(
            path,
            "the change would erase %s, which this version of the application does not know; use the newer version, or remove it in a migration"
                .formatted(origin.components().keySet()));
      }
    });
  }
}
