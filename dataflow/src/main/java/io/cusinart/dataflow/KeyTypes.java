package io.cusinart.dataflow;

import io.cusinart.api.RuntimeFailure;
import java.lang.reflect.Method;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The types that the keys of one side of a join have, and those of their elements and components.
 * Not thread-safe.
 *
 * <p>Each mapper ends its output with an entry whose key is a summary of them. All summaries go to
 * the first reducer, which thus knows the types of all keys, wherever these have gone. A summary is
 * an array, which is no valid key and equals no other.
 */
final class KeyTypes {

  private static final String SUMMARY_TAG = "cusinart-key-types";
  private static final String ROOT = "key";

  /** Parts of a key that lie deeper, or later in a list, are not compared. */
  private static final int MAX_DEPTH = 3;

  private static final int MAX_ELEMENTS = 16;

  /** A place in the keys, such as {@code key[1].Order.id}. */
  private final class Place {
    private final String path;
    private final int depth;
    private final Map<Object, Place> parts = new HashMap<>();
    private final Set<Class<?>> classes = new HashSet<>();
    private @Nullable Class<?> latest;

    Place(String path, int depth) {
      this.path = path;
      this.depth = depth;
    }

    void add(@Nullable Object value) {
      if (value == null) {
        return;
      }
      if (value.getClass() != latest && classes.add(value.getClass())) {
        addName(path, typeOf(value).getTypeName());
        addInterfaces(
            path,
            value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
      }
      latest = value.getClass();
      if (depth < MAX_DEPTH) {
        addParts(value);
      }
    }

    private void addParts(Object value) {
      switch (value) {
        case String _, Number _ -> {}
        case Record components ->
            KeyHash.forEachComponent(components, (accessor, each) -> part(accessor).add(each));
        case List<?> elements -> {
          for (int i = 0; i < Math.min(elements.size(), MAX_ELEMENTS); i++) {
            part(i).add(elements.get(i));
          }
        }
        case Map.Entry<?, ?> pair -> {
          part("key").add(pair.getKey());
          part("value").add(pair.getValue());
        }
        default -> {}
      }
    }

    private Place part(Object step) {
      Place known = parts.get(step);
      if (known == null) {
        known = new Place(path + nameOf(step), depth + 1);
        parts.put(step, known);
      }
      return known;
    }
  }

  private final SortedMap<String, SortedSet<String>> namesByPath = new TreeMap<>();
  private final Place root = new Place(ROOT, 0);
  private int summaries;

  /** Notes the types in a key. */
  void add(@Nullable Object key) {
    root.add(key);
  }

  private void addName(String path, String name) {
    namesByPath.computeIfAbsent(path, _ -> new TreeSet<>()).add(name);
  }

  /** The program may have declared its keys as any interface of its own, sealed or not. */
  private void addInterfaces(String path, Class<?> type) {
    for (Class<?> each : type.getInterfaces()) {
      if (!each.getName().startsWith("java.")) {
        addName(path, each.getTypeName());
        addInterfaces(path, each);
      }
    }
  }

  private static String nameOf(Object step) {
    return switch (step) {
      case Method accessor ->
          "." + accessor.getDeclaringClass().getSimpleName() + "." + accessor.getName();
      case Integer index -> "[" + index + "]";
      default -> "." + step;
    };
  }

  /** Returns the type whose values may equal this one, or that the user has declared for it. */
  private static Class<?> typeOf(Object value) {
    return switch (value) {
      case Record _ -> sealedRootOf(value.getClass());
      case Enum<?> constant -> sealedRootOf(constant.getDeclaringClass());
      case List<?> _ -> List.class;
      case Map.Entry<?, ?> _ -> Map.Entry.class;
      case ZoneId _ -> ZoneId.class;
      default -> value.getClass();
    };
  }

  /** The cases of a sealed interface are one type, of which a side may happen to have only some. */
  private static Class<?> sealedRootOf(Class<?> type) {
    return Arrays.stream(type.getInterfaces())
        .filter(Class::isSealed)
        .findFirst()
        .<Class<?>>map(KeyTypes::sealedRootOf)
        .orElse(type);
  }

  /** Returns the tag, followed by pairs of a path and the name of a type. */
  String[] toSummary() {
    var summary = new ArrayList<>(List.of(SUMMARY_TAG));
    namesByPath.forEach(
        (path, names) -> names.forEach(name -> Collections.addAll(summary, path, name)));
    return summary.toArray(String[]::new);
  }

  static boolean isSummary(@Nullable Object key) {
    return key instanceof String[] texts && texts.length > 0 && SUMMARY_TAG.equals(texts[0]);
  }

  /** Adds the types of a mapper if this key is its summary, and returns whether it is. */
  boolean addIfSummary(@Nullable Object key) {
    if (!(key instanceof String[] summary) || !isSummary(summary)) {
      return false;
    }
    for (int i = 1; i < summary.length; i += 2) {
      addName(summary[i], summary[i + 1]);
    }
    summaries++;
    return true;
  }

  /** Returns the number of summaries that were added. */
  int summaries() {
    return summaries;
  }

  /**
   * Checks these types of the left side against those of the right side.
   *
   * @throws RuntimeFailure.Invalid if both have values at some place, but no type in common there
   */
  void requireMatch(KeyTypes right) {
    namesByPath.forEach((path, names) -> {
      Set<String> others = right.namesByPath.get(path);
      if (others != null && Collections.disjoint(names, others)) {
        throw new RuntimeFailure.Invalid(
            "the keys of a join cannot be equal: %s has the type %s on the left and %s on the right; convert one side in its key function"
                .formatted(
                    path.equals(ROOT) ? "the key" : path,
                    String.join(" or ", names),
                    String.join(" or ", others)));
      }
    });
  }
}
