package io.cusinart.core.serialization;

import static java.util.stream.Collectors.groupingBy;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A limit on the number of keys with the same hash code. A hash table searches such keys one by one
 * if they are not comparable, so a message with 30,000 of them would occupy a thread for many
 * seconds. Keys that {@link HashMap} can order in its trees do not count.
 */
final class HashCollisionLimit {

  /**
   * Maximum number of keys with the same hash code. A hash table with this many is still built in
   * less than 10 ms.
   */
  static final int MAX_EQUAL_HASHES = 1_000;

  /**
   * Maximum number of keys of other classes among ordered keys with the same hash code. The
   * insertion of each of them searches the whole tree.
   */
  private static final int MAX_UNORDERED_KEYS = 16;

  private HashCollisionLimit() {}

  /**
   * Checks that no more than {@link #MAX_EQUAL_HASHES} keys have the same hash code, unless they
   * can be ordered.
   *
   * @throws UnsupportedTypeException if more of them do
   */
  static void check(@Nullable Object[] keys) {
    if (keys.length <= MAX_EQUAL_HASHES) {
      return;
    }
    var counts = HashMap.<Integer, Integer>newHashMap(keys.length);
    var crowded = new HashMap<Integer, List<Object>>();
    for (Object key : keys) {
      int hash = Objects.hashCode(key);
      if (counts.merge(hash, 1, Integer::sum) == MAX_EQUAL_HASHES + 1) {
        crowded.put(hash, new ArrayList<>());
      }
    }
    if (crowded.isEmpty()) {
      return;
    }
    for (Object key : keys) {
      List<Object> group = crowded.get(Objects.hashCode(key));
      if (group != null && key != null) {
        group.add(key);
      }
    }
    if (!crowded.values().stream().allMatch(HashCollisionLimit::canBeOrdered)) {
      throw new UnsupportedTypeException(
          "has more than %d keys with one hash code; give their class a better hashCode, or use keys of one Comparable class"
              .formatted(MAX_EQUAL_HASHES));
    }
  }

  private static boolean canBeOrdered(List<Object> keys) {
    Map<Class<?>, List<Object>> byClass = keys.stream().collect(groupingBy(Object::getClass));
    return byClass.entrySet().stream()
        .anyMatch(each ->
            keys.size() - each.getValue().size() <= MAX_UNORDERED_KEYS
                && isComparableToItself(each.getKey())
                && hasFewTies(each.getValue().toArray()));
  }

  /** Tests if a class {@code C} itself implements {@code Comparable<C>}, as HashMap requires. */
  private static boolean isComparableToItself(Class<?> type) {
    for (Type each : type.getGenericInterfaces()) {
      if (each instanceof ParameterizedType generic
          && generic.getRawType().equals(Comparable.class)
          && generic.getActualTypeArguments()[0].equals(type)) {
        return true;
      }
    }
    return false;
  }

  /** Tests the keys that {@code compareTo} does not distinguish, which are searched one by one. */
  @SuppressWarnings("unchecked") // The keys are of one class that is comparable to itself.
  private static boolean hasFewTies(Object[] keys) {
    Arrays.sort(keys);
    for (int i = MAX_EQUAL_HASHES; i < keys.length; i++) {
      if (((Comparable<Object>) keys[i]).compareTo(keys[i - MAX_EQUAL_HASHES]) == 0) {
        return false;
      }
    }
    return true;
  }
}
