package io.cusinart.core.serialization.objects;

import io.cusinart.core.serialization.objects.ObjectLayout.Fixed;
import io.cusinart.core.serialization.objects.ObjectLayout.Holder;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The layouts of the JDK's collections and maps, and of their subclasses. Stateless. */
final class CollectionLayouts {

  private static final Pattern UNMODIFIABLE =
      Pattern.compile(
          "java\\.util\\.(ImmutableCollections|Collections\\$(Unmodifiable|Empty|Singleton|Copies)).*");

  private CollectionLayouts() {}

  static ObjectLayout of(Class<?> type) {
    return UNMODIFIABLE.matcher(type.getName()).matches()
        ? new Fixed(CollectionLayouts::read, CollectionLayouts::createUnmodifiable)
        : new Holder(
            CollectionLayouts::read, CollectionLayouts::allocate, CollectionLayouts::write, true);
  }

  private static List<@Nullable Object> read(Object container) {
    if (!(container instanceof Map<?, ?> map)) {
      return new ArrayList<@Nullable Object>((Collection<?>) container);
    }
    List<@Nullable Object> parts = new ArrayList<>(2 * map.size());
    map.forEach((key, value) -> {
      parts.add(key);
      parts.add(value);
    });
    return parts;
  }

  @SuppressWarnings("unchecked") // A container gets back its own parts, or copies of them.
  private static void write(Object container, List<@Nullable Object> parts) {
    if (container instanceof Map) {
      var map = (Map<@Nullable Object, @Nullable Object>) container;
      map.clear();
      for (int i = 0; i < parts.size(); i += 2) {
        map.put(parts.get(i), parts.get(i + 1));
      }
    } else if (container instanceof List<?> list && list.size() == parts.size()) {
      // The list may have a fixed size.
      Iterator<@Nullable Object> next = parts.iterator();
      ((List<@Nullable Object>) list).replaceAll(_ -> next.next());
    } else {
      var collection = (Collection<@Nullable Object>) container;
      if (container.getClass().isMemberClass()) {
        // The view of a map refuses this call, and must then not be cleared.
        collection.addAll(parts);
      }
      collection.clear();
      collection.addAll(parts);
    }
  }

  /** A clone keeps the subclass, the comparator and the access order. */
  private static Object allocate(Object original) {
    return switch (original) {
      case ArrayList<?> list -> list.clone();
      case LinkedList<?> list -> list.clone();
      case ArrayDeque<?> deque -> deque.clone();
      case HashSet<?> set -> set.clone();
      case TreeSet<?> set -> set.clone();
      case EnumSet<?> set -> set.clone();
      case ConcurrentSkipListSet<?> set -> set.clone();
      case HashMap<?, ?> map -> map.clone();
      case TreeMap<?, ?> map -> map.clone();
      case EnumMap<?, ?> map -> map.clone();
      case Properties properties -> properties.clone();
      case ConcurrentSkipListMap<?, ?> map -> map.clone();
      case ConcurrentHashMap.KeySetView<?, ?> _ -> ConcurrentHashMap.newKeySet();
      case PriorityQueue<?> queue -> new PriorityQueue<>(queue.comparator());
      case PriorityBlockingQueue<?> queue -> new PriorityBlockingQueue<>(1, queue.comparator());
      case ArrayBlockingQueue<?> queue -> new ArrayBlockingQueue<>(capacityOf(queue));
      case LinkedBlockingQueue<?> queue -> new LinkedBlockingQueue<>(capacityOf(queue));
      case LinkedBlockingDeque<?> queue -> new LinkedBlockingDeque<>(capacityOf(queue));
      case Object _ when Modifier.isPublic(original.getClass().getModifiers()) ->
          construct(original.getClass());
      default -> allocateForView(original);
    };
  }

  private static int capacityOf(BlockingQueue<?> queue) {
    return queue.size() + queue.remainingCapacity();
  }

  private static Object construct(Class<?> type) {
    try {
      return type.getConstructor().newInstance();
    } catch (ReflectiveOperationException failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** Returns an ordinary collection that takes the place of a view or a wrapper. */
  private static Object allocateForView(Object view) {
    return switch (view) {
      case SortedMap<?, ?> map -> new TreeMap<>(map.comparator());
      case SortedSet<?> set -> new TreeSet<>(set.comparator());
      case Map<?, ?> _ -> new LinkedHashMap<>();
      case Set<?> _ -> new LinkedHashSet<>();
      default -> new ArrayList<>();
    };
  }

  private static Object createUnmodifiable(Object original, List<@Nullable Object> parts) {
    Object content = allocateForView(original);
    write(content, parts);
    return switch (content) {
      case NavigableMap<?, ?> map -> Collections.unmodifiableNavigableMap(map);
      case NavigableSet<?> set -> Collections.unmodifiableNavigableSet(set);
      case SequencedMap<?, ?> map when original instanceof SequencedMap ->
          Collections.unmodifiableSequencedMap(map);
      case SequencedSet<?> set when original instanceof SequencedSet ->
          Collections.unmodifiableSequencedSet(set);
      case Map<?, ?> map -> Collections.unmodifiableMap(map);
      case Set<?> set -> Collections.unmodifiableSet(set);
      default -> Collections.unmodifiableList((List<?>) content);
    };
  }
}
