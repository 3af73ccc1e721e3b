package io.cusinart.core.serialization;

import java.time.Month;
import java.time.temporal.Temporal;
import java.util.AbstractMap.SimpleEntry;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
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
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Generates the JDK's collections and their views: empty, small, with nulls and with comparators.
 */
@SuppressWarnings("JdkObsolete") // Programs send linked lists.
final class EdgeContainers {
  private final List<Object> values = new ArrayList<>();

  private EdgeContainers() {}

  static List<Object> generate(Random random, List<Object> scalars) {
    var containers = new EdgeContainers();
    var keys =
        new ArrayList<>(
            scalars.stream()
                .filter(each -> each instanceof Number || each instanceof Temporal)
                .distinct()
                .toList());
    for (int size : new int[] {0, 1, 3}) {
      Collections.shuffle(keys, random);
      List<Object> elements = List.copyOf(keys.subList(0, size));
      containers.addWithoutNulls(elements);
      containers.addWithNulls(elements);
      containers.addSorted(List.of("b", "C", "a").subList(0, size), keys.getFirst());
      containers.addSingletons(keys.getFirst());
    }
    containers.addWithNulls(Arrays.asList("a", null));
    containers.add(
        Collections.emptyList(), Collections.emptySet(), Collections.emptyMap(), Optional.empty());
    containers.add(Collections.emptyNavigableSet(), Collections.emptyNavigableMap());
    containers.add(
        EnumSet.noneOf(Month.class), EnumSet.allOf(Month.class), new EnumMap<>(Month.class));
    return containers.values;
  }

  private void add(Object... more) {
    values.addAll(List.of(more));
  }

  private static Map<Object, Object> mapOf(List<?> keys, boolean accessOrder) {
    var map = new LinkedHashMap<Object, Object>(4, 1, accessOrder);
    keys.forEach(key -> map.put(key, keys.getLast()));
    return map;
  }

  private void addSingletons(Object one) {
    add(
        Collections.singletonList(one),
        Collections.singleton(one),
        Collections.singletonMap(one, one));
    add(Map.entry(one, one), new SimpleEntry<>(one, null), new SimpleImmutableEntry<>(null, one));
    add(Optional.of(one), Collections.nCopies(2, one), new EnumMap<>(Map.of(Month.MAY, one)));
  }

  private void addWithoutNulls(List<Object> list) {
    Map<Object, Object> map = mapOf(list, false);
    add(list, list.subList(0, list.size()), Set.copyOf(list), Map.copyOf(map));
    add(new ArrayDeque<>(list), new ArrayDeque<>(list).reversed());
    add(new ConcurrentLinkedQueue<>(list), new ConcurrentLinkedDeque<>(list));
    add(new ConcurrentHashMap<>(map), new ConcurrentHashMap<>(map).keySet());
  }

  private void addWithNulls(List<?> elements) {
    add(elements.toArray(), elements.stream().toList(), new CopyOnWriteArrayList<>(elements));
    for (List<?> list :
        List.<List<?>>of(
            new ArrayList<>(elements),
            new LinkedList<>(elements),
            Arrays.asList(elements.toArray()))) {
      add(list, list.reversed(), list.subList(0, list.size()));
      add(Collections.unmodifiableList(list), Collections.synchronizedList(list));
    }
    add(Collections.unmodifiableCollection(elements), Collections.synchronizedCollection(elements));
    var set = new LinkedHashSet<>(elements);
    add(
        set,
        set.reversed(),
        new HashSet<>(set),
        Collections.unmodifiableSet(set),
        Collections.synchronizedSet(set));
    Map<Object, Object> map = mapOf(elements, false);
    add(map, mapOf(elements, true), new HashMap<>(map), map.keySet(), map.values(), map.entrySet());
    add(Collections.unmodifiableMap(map), Collections.synchronizedMap(map));
  }

  private void addSorted(List<String> keys, Object value) {
    addSorted(keys, value, null);
    for (Comparator<String> order :
        List.<Comparator<String>>of(
            Comparator.naturalOrder(),
            Comparator.reverseOrder(),
            String.CASE_INSENSITIVE_ORDER,
            String.CASE_INSENSITIVE_ORDER.reversed())) {
      add(order);
      addSorted(keys, value, order);
    }
  }

  private void addSorted(List<String> keys, Object value, @Nullable Comparator<String> order) {
    var map = new TreeMap<String, Object>(order);
    keys.forEach(key -> map.put(key, value));
    add(map, map.descendingMap(), map.headMap("b"), map.keySet(), new ConcurrentSkipListMap<>(map));
    add(Collections.unmodifiableSortedMap(map), Collections.unmodifiableNavigableMap(map));
    add(Collections.synchronizedSortedMap(map), Collections.synchronizedNavigableMap(map));
    var set = new TreeSet<>(map.navigableKeySet());
    add(set, set.descendingSet(), new ConcurrentSkipListSet<>(set), new PriorityQueue<>(set));
    add(Collections.unmodifiableSortedSet(set), Collections.unmodifiableNavigableSet(set));
    add(Collections.synchronizedSortedSet(set), Collections.synchronizedNavigableSet(set));
  }
}
