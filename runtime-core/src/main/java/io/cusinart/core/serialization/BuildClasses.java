package io.cusinart.core.serialization;

import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Distinguishes the classes of a program's build from those of the platform. Stateless. */
final class BuildClasses {

  /** Packages that never belong to a build. A library may have others, such as {@code javax}. */
  static final List<String> PLATFORM_PREFIXES =
      List.of(
          "java.", "jdk.", "sun.", "org.apache.pekko.", "com.esotericsoftware.", "org.objenesis.");

  /**
   * The JDK classes that a graph may contain in their own serialized form, and that classes of a
   * build may extend. They hold nothing but data.
   */
  private static final Set<String> JDK_DATA_CLASSES =
      Set.of(
          "java.lang.Object",
          "java.lang.StringBuffer",
          "java.lang.StringBuilder",
          "java.math.MathContext",
          "java.util.AbstractMap$SimpleEntry",
          "java.util.AbstractMap$SimpleImmutableEntry",
          "java.util.ArrayDeque",
          "java.util.ArrayList",
          "java.util.BitSet",
          "java.util.Collections$UnmodifiableCollection",
          "java.util.Collections$UnmodifiableList",
          "java.util.Collections$UnmodifiableMap",
          "java.util.Collections$UnmodifiableRandomAccessList",
          "java.util.Collections$UnmodifiableSet",
          "java.util.Date",
          "java.util.EnumMap",
          "java.util.HashMap",
          "java.util.HashSet",
          "java.util.Hashtable",
          "java.util.LinkedHashMap",
          "java.util.LinkedHashSet",
          "java.util.LinkedList",
          "java.util.PriorityQueue",
          "java.util.Properties",
          "java.util.Random",
          "java.util.Stack",
          "java.util.TreeMap",
          "java.util.TreeSet",
          "java.util.Vector",
          "java.util.concurrent.atomic.AtomicBoolean",
          "java.util.concurrent.atomic.AtomicInteger",
          "java.util.concurrent.atomic.AtomicIntegerArray",
          "java.util.concurrent.atomic.AtomicLong",
          "java.util.concurrent.atomic.AtomicLongArray",
          "java.util.concurrent.atomic.AtomicReference",
          "java.util.concurrent.atomic.DoubleAdder",
          "java.util.concurrent.atomic.DoubleAdder$SerializationProxy",
          "java.util.concurrent.atomic.LongAdder",
          "java.util.concurrent.atomic.LongAdder$SerializationProxy");

  private BuildClasses() {}

  static boolean isJdkData(String name) {
    return JDK_DATA_CLASSES.contains(name);
  }

  /** Tests if a class belongs to the JDK or to the runtime's actor and serialization libraries. */
  static boolean isPlatform(Class<?> type) {
    String module = String.valueOf(type.getModule().getName());
    return module.startsWith("java.")
        || module.startsWith("jdk.")
        || PLATFORM_PREFIXES.stream().anyMatch(type.getName()::startsWith);
  }

  /** Tests if a class belongs to the runtime, whose objects lead to threads and connections. */
  static boolean isRuntime(Class<?> type) {
    return type.getName().startsWith("io.cusinart.");
  }

  /** Returns the superclass of the platform whose state cannot be copied, if there is one. */
  static Optional<Class<?>> unsupportedSuperclass(Class<?> type) {
    for (Class<?> each = type; !isJdkData(each.getName()); each = each.getSuperclass()) {
      if (isPlatform(each) && hasState(each)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /**
   * Tests if a class declares fields, except the caches and counters of the abstract collections.
   */
  static boolean hasState(Class<?> type) {
    boolean skeleton =
        type.getName().startsWith("java.util.Abstract") && Modifier.isAbstract(type.getModifiers());
    return !skeleton
        && Arrays.stream(type.getDeclaredFields())
            .anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
  }
}
