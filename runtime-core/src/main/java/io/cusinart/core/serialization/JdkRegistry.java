package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Registers the JDK's collections with Kryo under their wire ids, and contains the factories that
 * several of them share.
 */
record JdkRegistry(Kryo kryo, ObjectPath path) {

  /** Registers the class of a singleton. */
  void addSingleton(int id, Object value) {
    kryo.register(value.getClass(), new SingletonSerializer(value), id);
  }

  /** Registers a collection. */
  void addSequence(int id, Class<?> type, Function<@Nullable Object[], Object> factory) {
    addSequence(id, type, value -> (Collection<?>) value, factory);
  }

  /**
   * Registers a collection that becomes a hash table when it is decoded, and limits its hash
   * collisions.
   */
  void addHashed(int id, Class<?> type, Function<@Nullable Object[], Object> factory) {
    addHashed(id, type, value -> (Collection<?>) value, factory);
  }

  /**
   * Like {@link #addHashed(int, Class, Function)}, for an object that must be converted to a
   * collection first.
   */
  void addHashed(
      int id,
      Class<?> type,
      Function<Object, Collection<?>> toElements,
      Function<@Nullable Object[], Object> factory) {
    addSequence(
        id,
        type,
        value -> {
          JdkViews.checkDistinctKeys(value);
          return toElements.apply(value);
        },
        elements -> {
          HashCollisionLimit.check(elements);
          return factory.apply(elements);
        });
  }

  /** Registers a class whose objects are converted to a collection before they are written. */
  void addSequence(
      int id,
      Class<?> type,
      Function<Object, Collection<?>> toElements,
      Function<@Nullable Object[], Object> factory) {
    kryo.register(type, new GuardedCollectionSerializer(path, toElements, factory), id);
  }

  /** Registers a map. */
  void addMap(int id, Class<?> type, GuardedMapSerializer.MapFactory factory) {
    addMap(id, type, value -> (Map<?, ?>) value, factory);
  }

  /** Registers a class whose objects are converted to a map before they are written. */
  void addMap(
      int id,
      Class<?> type,
      Function<Object, Map<?, ?>> toEntries,
      GuardedMapSerializer.MapFactory factory) {
    kryo.register(type, new GuardedMapSerializer(path, toEntries, factory), id);
  }

  static List<Object> arrayList(@Nullable Object[] elements) {
    return new ArrayList<>(Arrays.asList(elements));
  }

  static Set<Object> linkedSet(@Nullable Object[] elements) {
    return new LinkedHashSet<>(Arrays.asList(elements));
  }

  static Map<Object, Object> linkedMap(Object[] keys, Object[] values) {
    return fill(LinkedHashMap.newLinkedHashMap(keys.length), keys, values);
  }

  static Map<Object, Object> fill(Map<Object, Object> map, Object[] keys, Object[] values) {
    for (int i = 0; i < keys.length; i++) {
      map.put(keys[i], values[i]);
    }
    return map;
  }
}
