package io.cusinart.core.serialization;

import java.lang.reflect.Modifier;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The public substitutes for the JDK's non-public collections: views of maps and lists, results of
 * collectors, {@code Collections.nCopies}. A program can refer to them only by their interface.
 * They are therefore encoded as an equal collection of a public class with the same order. Only the
 * elements of a view are encoded, not the collection behind it.
 */
final class JdkViews {

  /** Substitutes by interface; the first match applies. */
  private static final List<Map.Entry<Class<?>, Class<?>>> CLASSES =
      List.of(
          Map.entry(SortedMap.class, TreeMap.class),
          Map.entry(Map.class, LinkedHashMap.class),
          Map.entry(List.class, ArrayList.class),
          Map.entry(SortedSet.class, TreeSet.class),
          Map.entry(Set.class, LinkedHashSet.class),
          Map.entry(Queue.class, ArrayDeque.class),
          Map.entry(Collection.class, ArrayList.class),
          Map.entry(Map.Entry.class, SimpleEntry.class));

  private JdkViews() {}

  /**
   * Returns the class that objects of {@code type} are encoded as; empty if {@code type} is not
   * such a collection.
   */
  static Optional<Class<?>> publicClassOf(Class<?> type) {
    boolean hasName = Modifier.isPublic(type.getModifiers());
    if (hasName || !type.getName().startsWith("java.util.") || comparesByIdentity(type)) {
      return Optional.empty();
    }
    return CLASSES.stream()
        .filter(each -> each.getKey().isAssignableFrom(type))
        .findFirst()
        .map(Map.Entry::getValue);
  }

  /**
   * Checks that a set or map does not wrap an identity map with equal keys, which its substitute
   * would merge.
   */
  static void checkDistinctKeys(Object value) {
    if (value.getClass().getNestHost() != Collections.class) {
      return;
    }
    Collection<?> keys = value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value;
    // A wrapper shows what it wraps only by returning its spliterator.
    if (keys.spliterator().getClass().getNestHost() == IdentityHashMap.class) {
      List<?> all = new ArrayList<>(keys);
      if (new HashSet<>(all).size() < all.size()) {
        throw new UnsupportedTypeException(
            "is a view of an identity map with equal keys, which a copy would merge; send a list");
      }
    }
  }

  /** Returns the elements of a queue that will arrive as an {@link ArrayDeque}. */
  static Collection<?> elementsOfQueue(Object value) {
    var queue = (Collection<?>) value;
    if (!(queue instanceof ArrayDeque) && queue.stream().anyMatch(Objects::isNull)) {
      throw new UnsupportedTypeException(
          "is a view of a queue that contains null; send a LinkedList");
    }
    return queue;
  }

  /**
   * Tests if a set compares its elements by identity. It may contain equal elements, which the
   * substitute would merge.
   */
  private static boolean comparesByIdentity(Class<?> type) {
    return type.getEnclosingClass() == IdentityHashMap.class
        || type.getSimpleName().equals("SetFromMap");
  }
}
