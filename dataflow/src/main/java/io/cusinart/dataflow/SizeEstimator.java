package io.cusinart.dataflow;

import io.cusinart.api.internal.ConstantList;
import io.cusinart.api.internal.IndexedNames;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a value takes with all objects that it refers to. Not thread-safe.
 *
 * <p>The estimate decides when a task spills, so it must be the same on every worker. It assumes
 * headers of 12 bytes and references of 4 bytes, whatever the JVM uses. It knows the JDK's classes
 * only by their public methods, and so ignores the capacities of their collections. {@link
 * TransientData} decides which transient fields count.
 */
final class SizeEstimator {

  private static final int HEADER_BYTES = 12;
  private static final int ARRAY_BYTES = 16;
  private static final int REFERENCE_BYTES = 4;
  private static final int NUMBER_BYTES = 24;

  /** An object of the JDK that wraps an array, such as a string or a list, with that array. */
  private static final int WRAPPER_BYTES = 48;

  /** The node and the slot of one element in a hashed or sorted collection. */
  private static final int NODE_BYTES = 48;

  /** Cycles and shared objects are looked for only in a value with more objects than this. */
  private static final int MAX_UNTRACKED_OBJECTS = 32;

  /**
   * The fields of a class.
   *
   * @param references the fields to follow
   * @param transients the transient fields that may hold data
   * @param samples see {@link TransientData#samplesOf}
   * @param inheritsContent whether the class is or extends a concrete class of the JDK
   */
  private record Layout(
      long bytes,
      List<Field> references,
      List<Field> transients,
      int samples,
      boolean inheritsContent) {}

  private static final ClassValue<Layout> LAYOUTS =
      new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
          return layoutOf(type);
        }
      };

  private final ArrayDeque<Object> unvisited = new ArrayDeque<>();
  private final TransientData transientData = new TransientData();
  private boolean metTransients;

  /** Returns the estimate in bytes. */
  long sizeOf(@Nullable Object value) {
    transientData.startValue();
    metTransients = false;
    long bytes = traverse(value, false);
    // The hash tables and cached views of libraries refer to the same data several times.
    return metTransients ? traverse(value, true) : bytes;
  }

  /** Without {@code transients}, stops at the first object that may have data in such fields. */
  private long traverse(@Nullable Object value, boolean transients) {
    unvisited.clear();
    long bytes = reach(value);
    Set<Object> visited = null;
    for (int count = 1; !unvisited.isEmpty() && metTransients == transients; count++) {
      Object next = unvisited.removeLast();
      if (count == (transients ? 1 : MAX_UNTRACKED_OBJECTS)) {
        visited = Collections.newSetFromMap(new IdentityHashMap<>());
      }
      if (visited == null || visited.add(next)) {
        bytes += visit(next);
      }
    }
    return bytes;
  }

  /** Returns the size of a common value that refers to nothing. Others are visited later. */
  private long reach(@Nullable Object value) {
    if (value == null || value instanceof Enum<?> || value instanceof Boolean) {
      return 0;
    } else if (value instanceof String text) {
      return (long) WRAPPER_BYTES + text.length();
    } else if (value instanceof Long || value instanceof Integer || value instanceof Double) {
      return NUMBER_BYTES;
    } else if (value instanceof BigDecimal number) {
      return (long) WRAPPER_BYTES + number.precision() / 2;
    }
    unvisited.add(value);
    return 0;
  }

  private long reachAll(Iterable<?> values, int bytesEach) {
    long bytes = 0;
    for (Object each : values) {
      bytes += bytesEach + reach(each);
    }
    return bytes;
  }

  private long visit(Object value) {
    if (value.getClass().isArray()) {
      return visitArray(value);
    }
    // The CSV reader may give equal fields either class of list, so both get the same estimate.
    boolean asList = value instanceof ConstantList<?> && !(value instanceof IndexedNames);
    Layout layout = LAYOUTS.get(asList ? ArrayList.class : value.getClass());
    // A library may have cached a view in an earlier call, so only the content of one counts.
    boolean mayBeView =
        metTransients
            && !layout.inheritsContent()
            && (value instanceof Collection || value instanceof Map);
    long bytes = mayBeView ? 0 : layout.bytes();
    if (layout.samples() > 0) {
      bytes += visitTransients(value, layout);
    }
    for (Field each : layout.references()) {
      bytes += reach(read(each, value));
    }
    return layout.inheritsContent() ? bytes + visitContent(value) : bytes;
  }

  private long visitTransients(Object value, Layout layout) {
    metTransients = true;
    long bytes = 0;
    for (Field each : layout.transients()) {
      Object content = read(each, value);
      if (content != null && transientData.isData(each, content, layout.samples())) {
        bytes += reach(content);
      }
    }
    return bytes;
  }

  private long visitArray(Object array) {
    long bytes =
        ARRAY_BYTES + (long) Array.getLength(array) * slotOf(array.getClass().componentType());
    if (array instanceof Object[] elements) {
      for (Object each : elements) {
        bytes += reach(each);
      }
    }
    return bytes;
  }

  private long visitContent(Object value) {
    return switch (value) {
      case List<?> elements -> ARRAY_BYTES + reachAll(elements, REFERENCE_BYTES);
      case Collection<?> elements -> WRAPPER_BYTES + reachAll(elements, NODE_BYTES);
      case Map<?, ?> map ->
          WRAPPER_BYTES + reachAll(map.keySet(), NODE_BYTES) + reachAll(map.values(), 0);
      case Map.Entry<?, ?> pair -> reach(pair.getKey()) + reach(pair.getValue());
      case Optional<?> optional -> reach(optional.orElse(null));
      case CharSequence text -> ARRAY_BYTES + text.length();
      case BigInteger number -> 2L * ARRAY_BYTES + number.bitLength() / Byte.SIZE;
      case BitSet bits -> ARRAY_BYTES + bits.length() / Byte.SIZE;
      default -> 0;
    };
  }

  private static @Nullable Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static Layout layoutOf(Class<?> type) {
    long bytes = HEADER_BYTES;
    var references = new ArrayList<Field>();
    var transients = new ArrayList<Field>();
    Class<?> owner = type;
    for (; !isOfJdk(owner); owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        int modifiers = field.getModifiers();
        if (!Modifier.isStatic(modifiers)) {
          bytes += slotOf(field.getType());
          if (!field.getType().isPrimitive() && field.trySetAccessible()) {
            (Modifier.isTransient(modifiers) ? transients : references).add(field);
          }
        }
      }
    }
    boolean inherits = owner != Object.class && !Modifier.isAbstract(owner.getModifiers());
    long padded = Math.ceilDiv(inherits ? bytes + HEADER_BYTES : bytes, Long.BYTES) * Long.BYTES;
    int samples = transients.isEmpty() ? 0 : TransientData.samplesOf(type);
    return new Layout(padded, List.copyOf(references), List.copyOf(transients), samples, inherits);
  }

  private static boolean isOfJdk(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }

  private static int slotOf(Class<?> type) {
    if (type == long.class || type == double.class) {
      return Long.BYTES;
    } else if (type == byte.class || type == boolean.class) {
      return Byte.BYTES;
    }
    return type == char.class || type == short.class ? Short.BYTES : REFERENCE_BYTES;
  }
}
