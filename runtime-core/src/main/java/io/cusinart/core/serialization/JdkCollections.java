package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import java.util.AbstractMap.SimpleEntry;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The wire ids of the JDK's collections. Many of their classes are not public, so they are taken
 * from an instance.
 *
 * <p>A decoded collection equals the original and has the same class, with these exceptions: a
 * sublist or another view becomes an independent collection, see {@link JdkViews}; an empty {@code
 * EnumMap} becomes an empty {@code HashMap}, because its key type cannot be read; and a {@code
 * Set.of} or {@code Map.of} with more than 1,024 elements becomes an unmodifiable linked one,
 * because the JDK's implementation has no defence against crafted hash codes.
 */
// Suppresses the warning about LinkedList, which applications may use.
@SuppressWarnings("JdkObsolete")
final class JdkCollections {

  private static final int MAX_IMMUTABLE_SIZE = 1_024;

  private final JdkRegistry registry;

  private JdkCollections(JdkRegistry registry) {
    this.registry = registry;
  }

  static void register(Kryo kryo, ObjectPath path) {
    var registry = new JdkRegistry(kryo, path);
    var collections = new JdkCollections(registry);
    collections.addLists();
    collections.addEntries();
    collections.addSets();
    collections.addMaps();
    collections.addUnmodifiable();
    JdkSorted.register(registry);
    JdkConcurrent.register(registry);
    JdkStatistics.register(registry);
    kryo.register(Optional.class, new OptionalSerializer(path), 61);
  }

  private void addLists() {
    addSequence(50, ArrayList.class, JdkRegistry::arrayList);
    addSequence(51, LinkedList.class, elements -> new LinkedList<>(Arrays.asList(elements)));
    registry.addSequence(
        52,
        ArrayDeque.class,
        JdkViews::elementsOfQueue,
        elements -> new ArrayDeque<>(Arrays.asList(elements)));
    addSequence(53, List.of(1).getClass(), JdkCollections::immutableList);
    addSequence(54, List.of().getClass(), JdkCollections::immutableList);
    addSequence(55, List.of(1, 2, 3).subList(0, 2).getClass(), JdkCollections::immutableList);
    addSequence(56, new ArrayList<>(List.of(1)).subList(0, 1).getClass(), JdkRegistry::arrayList);
    addSequence(57, Arrays.asList(1, 2).subList(0, 1).getClass(), JdkRegistry::arrayList);
    addSequence(58, Arrays.asList(1).getClass(), elements -> Arrays.asList(elements));
    addSequence(59, Collections.singletonList(1).getClass(), e -> Collections.singletonList(e[0]));
    registry.addSingleton(60, Collections.emptyList());
  }

  private void addEntries() {
    addEntry(62, Map.entry(1, 1).getClass(), e -> Map.entry(e[0], e[1]));
    addEntry(63, SimpleEntry.class, e -> new SimpleEntry<>(e[0], e[1]));
    addEntry(64, SimpleImmutableEntry.class, e -> new SimpleImmutableEntry<>(e[0], e[1]));
  }

  private void addSets() {
    registry.addHashed(70, HashSet.class, elements -> new HashSet<>(Arrays.asList(elements)));
    registry.addHashed(71, LinkedHashSet.class, JdkRegistry::linkedSet);
    registry.addHashed(72, Set.of(1).getClass(), JdkCollections::immutableSet);
    registry.addHashed(73, Set.of().getClass(), JdkCollections::immutableSet);
    addSequence(
        74, Collections.singleton(1).getClass(), elements -> Collections.singleton(elements[0]));
    registry.addSingleton(75, Collections.emptySet());
    registry.addSequence(76, EnumSet.class, JdkCollections::fromEnumSet, JdkCollections::toEnumSet);
  }

  private void addMaps() {
    registry.addMap(
        80,
        HashMap.class,
        (keys, values) -> JdkRegistry.fill(HashMap.newHashMap(keys.length), keys, values));
    registry.kryo().register(LinkedHashMap.class, new LinkedMapSerializer(registry.path()), 81);
    registry.addMap(82, EnumMap.class, JdkCollections::enumMap);
    registry.addMap(83, Map.of(1, 1).getClass(), JdkCollections::immutableMap);
    registry.addMap(84, Map.of().getClass(), JdkCollections::immutableMap);
    registry.addMap(
        85,
        Collections.singletonMap(1, 1).getClass(),
        (keys, values) -> Collections.singletonMap(keys[0], values[0]));
    registry.addSingleton(86, Collections.emptyMap());
  }

  private void addUnmodifiable() {
    Class<?> ofRandomAccess = Collections.unmodifiableList(new ArrayList<>()).getClass();
    addSequence(100, ofRandomAccess, e -> Collections.unmodifiableList(JdkRegistry.arrayList(e)));
    Class<?> ofLinked = Collections.unmodifiableList(new LinkedList<>()).getClass();
    addSequence(
        101, ofLinked, e -> Collections.unmodifiableList(new LinkedList<>(Arrays.asList(e))));
    Class<?> ofCollection = Collections.unmodifiableCollection(List.of()).getClass();
    addSequence(
        102, ofCollection, e -> Collections.unmodifiableCollection(JdkRegistry.arrayList(e)));
    Class<?> ofSet = Collections.unmodifiableSet(new HashSet<>()).getClass();
    registry.addHashed(103, ofSet, e -> Collections.unmodifiableSet(JdkRegistry.linkedSet(e)));
    Class<?> ofMap = Collections.unmodifiableMap(new HashMap<>()).getClass();
    registry.addMap(
        104,
        ofMap,
        (keys, values) -> Collections.unmodifiableMap(JdkRegistry.linkedMap(keys, values)));
  }

  private void addSequence(int id, Class<?> type, Function<@Nullable Object[], Object> factory) {
    registry.addSequence(id, type, factory);
  }

  private void addEntry(int id, Class<?> type, Function<@Nullable Object[], Object> factory) {
    registry.addSequence(
        id,
        type,
        value ->
            Arrays.asList(((Map.Entry<?, ?>) value).getKey(), ((Map.Entry<?, ?>) value).getValue()),
        factory);
  }

  // Stream.toList returns lists of the same class as List.of, but they may contain nulls.
  private static Object immutableList(@Nullable Object[] elements) {
    return Arrays.asList(elements).contains(null)
        ? Arrays.stream(elements).toList()
        : List.of(elements);
  }

  private static Object immutableSet(@Nullable Object[] elements) {
    Set<Object> set = JdkRegistry.linkedSet(elements);
    return set.size() > MAX_IMMUTABLE_SIZE ? Collections.unmodifiableSet(set) : Set.copyOf(set);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // an array of entries of anything
  private static Object immutableMap(Object[] keys, Object[] values) {
    if (keys.length > MAX_IMMUTABLE_SIZE) {
      return Collections.unmodifiableMap(JdkRegistry.linkedMap(keys, values));
    }
    var entries = new Map.Entry[keys.length];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = Map.entry(keys[i], values[i]);
    }
    return Map.ofEntries(entries);
  }

  // The first element is an arbitrary constant that identifies the enum, even if the set is empty.
  @SuppressWarnings({"unchecked", "rawtypes"}) // the enum type is unknown at compile time
  private static Collection<?> fromEnumSet(Object value) {
    var set = (EnumSet) value;
    EnumSet some = set.isEmpty() ? EnumSet.complementOf(set) : set;
    if (some.isEmpty()) {
      throw new UnsupportedTypeException("is an EnumSet of an enum without constants");
    }
    var elements = new ArrayList<Object>();
    elements.add(some.iterator().next());
    elements.addAll(set);
    return elements;
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // EnumSet.add checks every constant's class
  private static Object toEnumSet(@Nullable Object[] elements) {
    if (!(elements[0] instanceof Enum constant)) {
      throw new UnsupportedTypeException("an EnumSet has an element that is not an enum constant");
    }
    EnumSet set = EnumSet.noneOf(constant.getDeclaringClass());
    set.addAll(Arrays.asList(elements).subList(1, elements.length));
    return set;
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // EnumMap.put checks every key's class
  private static Object enumMap(Object[] keys, Object[] values) {
    Map<Object, Object> map = JdkRegistry.linkedMap(keys, values);
    return map.isEmpty() ? new HashMap<>() : new EnumMap((Map) map);
  }
}
