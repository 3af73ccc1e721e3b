package io.cusinart.dataflow;

import io.cusinart.api.internal.IndexedNames;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which objects in transient fields count for the size of a value. Not thread-safe.
 *
 * <p>The collections of libraries and other classes that serialize themselves keep their data in
 * such fields. But a transient field may also refer to a logger or a table that all values share,
 * which must not be traversed for each of them. So the objects that a field holds in the first
 * values are taken as shared, and all others as data. No method of a value is called.
 */
final class TransientData {

  /** For a class that only restores its fields, and may choose among several shared objects. */
  private static final int RESTORED_SAMPLES = 16;

  /** Ends the sample of a field within one large value, such as a whole partition. */
  private static final int MAX_SAMPLED_OBJECTS = 64;

  /** The numbers of values and objects in the sample of a field, and its last value. */
  private record Sampled(int values, int objects, long lastValue) {
    static final Sampled NONE = new Sampled(0, 0, -1);
  }

  private final IdentityHashMap<Field, Sampled> sampled = new IdentityHashMap<>();
  private final Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());
  private long value;

  /**
   * Returns the number of values that show what a class's transient fields share; 0 if these fields
   * never count, because a copy would not have their content.
   */
  static int samplesOf(Class<?> type) {
    if (IndexedNames.class.isAssignableFrom(type)) {
      return 0;
    }
    if (Collection.class.isAssignableFrom(type)
        || Map.class.isAssignableFrom(type)
        || hasMethod(type, Set.of("writeObject", "writeReplace", "writeExternal"))) {
      return 1;
    }
    return hasMethod(type, Set.of("readObject", "readResolve")) ? RESTORED_SAMPLES : 0;
  }

  private static boolean hasMethod(Class<?> type, Set<String> names) {
    try {
      return Serializable.class.isAssignableFrom(type)
          && Stream.<Class<?>>iterate(type, each -> each != Object.class, Class::getSuperclass)
              .flatMap(each -> Stream.of(each.getDeclaredMethods()))
              .anyMatch(method -> names.contains(method.getName()));
    } catch (LinkageError _) { // A method needs an optional library.
      return false;
    }
  }

  /** Must be called before each value. */
  void startValue() {
    value++;
  }

  /** Tests if the content of a field is data of the current value. */
  boolean isData(Field field, Object content, int samples) {
    Sampled before = sampled.getOrDefault(field, Sampled.NONE);
    int values = before.lastValue() == value ? before.values() : before.values() + 1;
    if (values > samples || before.objects() == MAX_SAMPLED_OBJECTS) {
      return !shared.contains(content);
    }
    sampled.put(field, new Sampled(values, before.objects() + 1, value));
    shared.add(content);
    return false;
  }
}
