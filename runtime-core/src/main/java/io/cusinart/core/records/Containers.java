package io.cusinart.core.records;

import com.fasterxml.jackson.databind.JavaType;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Chooses and creates the JDK's collections and maps so that they keep their order. */
final class Containers {

  /** The JDK's stateless comparators, which are stored by these names. */
  enum StandardOrder {
    NATURAL,
    REVERSE,
    CASE_INSENSITIVE,
    CASE_INSENSITIVE_REVERSE;

    Comparator<String> comparator() {
      return switch (this) {
        case NATURAL -> Comparator.naturalOrder();
        case REVERSE -> Comparator.reverseOrder();
        case CASE_INSENSITIVE -> String.CASE_INSENSITIVE_ORDER;
        case CASE_INSENSITIVE_REVERSE -> String.CASE_INSENSITIVE_ORDER.reversed();
      };
    }

    static Optional<StandardOrder> of(Object comparator) {
      return Arrays.stream(values()).filter(each -> comparator.equals(each.comparator())).findAny();
    }
  }

  private Containers() {}

  static boolean isContainer(Class<?> type) {
    return type == Iterable.class
        || (type.getName().startsWith("java.util.")
            && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)));
  }

  static @Nullable Comparator<?> comparatorOf(Object container) {
    return switch (container) {
      case SortedMap<?, ?> map -> map.comparator();
      case SortedSet<?> set -> set.comparator();
      case PriorityQueue<?> queue -> queue.comparator();
      default -> null;
    };
  }

  /** Returns the class under which a container is stored if it needs a type tag. */
  static Class<?> classOf(Object container) {
    Class<?> type = container.getClass();
    return switch (container) {
      case HashSet<?> _, EnumSet<?> _ -> LinkedHashSet.class;
      case HashMap<?, ?> _, EnumMap<?, ?> _ -> LinkedHashMap.class;
      case Object _
          when isContainer(type)
              && !type.isMemberClass()
              && Modifier.isPublic(type.getModifiers()) ->
          type;
      case SortedMap<?, ?> _ -> TreeMap.class;
      case SortedSet<?> _ -> TreeSet.class;
      case Map<?, ?> _ -> LinkedHashMap.class;
      case Set<?> _ -> LinkedHashSet.class;
      default -> ArrayList.class;
    };
  }

  static JavaType elementType(JavaType type) {
    return type.isContainerType() ? type.getContentType() : type.containedTypeOrUnknown(0);
  }

  @SuppressWarnings("unchecked") // The collection is empty.
  static Collection<@Nullable Object> newCollection(JavaType type, @Nullable Object comparator)
      throws ReflectiveOperationException {
    if (type.isTypeOrSuperTypeOf(ArrayList.class)) {
      return new ArrayList<>();
    }
    return type.isTypeOrSuperTypeOf(LinkedHashSet.class)
        ? new LinkedHashSet<>()
        : (Collection<@Nullable Object>) create(type, comparator, List.of());
  }

  @SuppressWarnings("unchecked") // The map is empty.
  static Map<@Nullable Object, @Nullable Object> newMap(JavaType type, @Nullable Object comparator)
      throws ReflectiveOperationException {
    return type.isTypeOrSuperTypeOf(LinkedHashMap.class)
        ? new LinkedHashMap<>()
        : (Map<@Nullable Object, @Nullable Object>) create(type, comparator, Map.of());
  }

  private static Object create(JavaType type, @Nullable Object comparator, Object empty)
      throws ReflectiveOperationException {
    if (comparator != null) {
      return type.getRawClass().getConstructor(Comparator.class).newInstance(comparator);
    }
    // Jackson knows the default implementation of each interface. Only enum containers need their
    // type argument.
    boolean ofEnums = type.hasRawClass(EnumSet.class) || type.hasRawClass(EnumMap.class);
    return CborMapper.INSTANCE.convertValue(
        empty, ofEnums ? type : LeafValues.TYPES.constructType(type.getRawClass()));
  }
}
