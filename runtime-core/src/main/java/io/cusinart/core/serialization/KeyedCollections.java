package io.cusinart.core.serialization;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;

/** Checks of decoded sets and maps, whose keys may be stored under other hash codes than theirs. */
final class KeyedCollections {

  private KeyedCollections() {}

  /** Tests if this is a set or a map whose order may depend on hash codes. */
  static boolean isHashed(Class<?> type) {
    if (Set.class.isAssignableFrom(type)) {
      return !SequencedSet.class.isAssignableFrom(type) && !EnumSet.class.isAssignableFrom(type);
    }
    return Map.class.isAssignableFrom(type)
        && !SequencedMap.class.isAssignableFrom(type)
        && !EnumMap.class.isAssignableFrom(type);
  }

  static boolean isKeyed(Object value) {
    return value instanceof Set<?> || value instanceof Map<?, ?>;
  }

  /**
   * Checks that a set or map finds each of its keys.
   *
   * @throws UnsupportedTypeException if it does not
   */
  static void checkLookups(Object collection) {
    if (FrameworkClasses.isLazyCollection(collection.getClass())) {
      return;
    }
    try {
      if (!containsKeysOf(collection, collection)) {
        throw lostKeys();
      }
    } catch (UnsupportedOperationException _) {
      // The class implements only a part of its interface.
    }
  }

  /**
   * Repairs a set or map that was filled while its keys were incomplete.
   *
   * @param complete a collection of the same class that was made from the complete keys
   * @throws UnsupportedTypeException if the collection is wrong and cannot be modified
   */
  @SuppressWarnings("unchecked") // Both collections hold the same objects.
  static void refillIfDifferent(Object collection, Object complete) {
    if (keysOf(collection).size() == keysOf(complete).size()
        && containsKeysOf(collection, complete)) {
      return;
    }
    try {
      keysOf(collection).clear();
      if (collection instanceof Map<?, ?> map) {
        ((Map<Object, Object>) map).putAll((Map<?, ?>) complete);
      } else {
        ((Set<Object>) collection).addAll((Set<?>) complete);
      }
    } catch (UnsupportedOperationException _) {
      throw lostKeys();
    }
  }

  private static boolean containsKeysOf(Object collection, Object other) {
    Set<?> keys = keysOf(collection);
    for (Object key : keysOf(other)) {
      if (!keys.contains(key)) {
        return false;
      }
    }
    return true;
  }

  private static Set<?> keysOf(Object collection) {
    return collection instanceof Map<?, ?> map ? map.keySet() : (Set<?>) collection;
  }

  private static UnsupportedTypeException lostKeys() {
    return new UnsupportedTypeException(
        "does not find its own keys, whose hash codes differ between JVMs or depend on a cycle; use a HashMap or HashSet");
  }
}
